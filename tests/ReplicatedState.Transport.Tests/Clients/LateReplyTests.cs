using System.Text;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>A command's result arrives when its retry is already under way.</summary>
public sealed class LateReplyTests
{
    [Theory]
    [InlineData(ReplyStatus.ReplyUnavailable)]
    [InlineData(ReplyStatus.SessionExpired)]
    [InlineData(ReplyStatus.Overloaded)]
    public async Task The_call_ends_with_that_result_whatever_the_retry_gets(ReplyStatus ofRetry)
    {
        var node = new ScriptedNode(static (node, request) =>
        {
            if (request.Kind == RequestKind.Command)
                node.Kept.Enqueue(request);
            else
                ScriptedNode.Answer(request, index: 7);
        });
        var time = new FakeTimeProvider();
        await using NodeHost host = await NodeHost.StartAsync(node);
        await using var client = new ReplicatedStateClient(new ReplicatedStateClientOptions
        {
            Machine = "bank",
            Endpoints = { host.Address },
            TimeProvider = time,
            KeepAlive = false,
            AttemptTimeout = TimeSpan.FromMinutes(2),
            CallTimeout = TimeSpan.FromMinutes(5),
        });
        Task<ReplyBuffer> call = client.Machine().CommandAsync(Call.Of("x"), default).AsTask();
        await Wait.UntilAsync(() => node.Kept.Count == 1, "the node has the call");
        time.Advance(TimeSpan.FromSeconds(0.1)); // the first sweep renews the attempt, because the session's opening had a result
        time.Advance(TimeSpan.FromMinutes(2));
        await PassUntilAsync(() => node.Kept.Count == 2, "the node has the retry");

        ScriptedNode.Answer(node.Kept.First(), body: "done"u8.ToArray());
        ScriptedNode.Answer(node.Kept.Last(), ofRetry);

        await PassUntilAsync(() => call.IsCompleted, "the call ends");
        using ReplyBuffer reply = await call;
        Assert.Equal(("done", 2), (Encoding.UTF8.GetString(reply.Bytes.Span), node.Kept.Count));

        Task PassUntilAsync(Func<bool> condition, string what) => Wait.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(10));
                return condition();
            },
            what);
    }
}
