using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Service;

/// <summary>Reads server-sent events with the platform's parser.</summary>
internal sealed class EventReader(HttpResponseMessage response, IAsyncEnumerator<SseItem<string>> items) : IDisposable
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 });

    public SseItem<string> Last => items.Current;

    public static async Task<EventReader> OpenAsync(string address, string route, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{address}/consensus/{route}");
        foreach ((string name, string value) in headers)
            request.Headers.Add(name, value);
        HttpResponseMessage response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        Stream body = await response.Content.ReadAsStreamAsync();
        return new EventReader(response, SseParser.Create(body).EnumerateAsync().GetAsyncEnumerator());
    }

    /// <summary>The data of the next matching event of a type; null if the stream ends first.</summary>
    public Task<JsonNode?> NextAsync(string type, Func<JsonNode, bool>? matches = null)
    {
        return ReadAsync().WaitAsync(Eventually.Patience);

        async Task<JsonNode?> ReadAsync()
        {
            while (await items.MoveNextAsync())
            {
                if (Last.EventType == type && JsonNode.Parse(Last.Data) is { } data && matches?.Invoke(data) != false)
                    return data;
            }

            return null;
        }
    }

    public void Dispose() => response.Dispose();
}
