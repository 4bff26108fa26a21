using System.Net;
using DnsClient;
using ReplicatedState.AspNetCore.Configuration;
using AddressRecord = DnsClient.Protocol.AddressRecord;
using SrvRecord = DnsClient.Protocol.SrvRecord;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>Finds nodes by SRV records if the name begins with an underscore (RFC 2782), otherwise by A and AAAA records.</summary>
/// <param name="options">The name and the name servers.</param>
/// <param name="port">The port of all nodes, for records that name none.</param>
internal sealed class DnsDiscovery(DiscoverySection options, int port) : INodeDiscovery
{
    private LookupClient? _client;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
    {
        if (!options.ServiceName.StartsWith('_'))
        {
            // The system's resolver also knows the search domains and the hosts file.
            IPAddress[] hosts = options.Endpoints.Count == 0
                ? await Dns.GetHostAddressesAsync(options.ServiceName, cancellationToken).ConfigureAwait(false)
                : await ResolveAsync(options.ServiceName, cancellationToken).ConfigureAwait(false);
            return [.. hosts.Select(host => NodeAddresses.HostAndPort(host.ToString(), port))];
        }

        IDnsQueryResponse services = await QueryAsync(options.ServiceName, QueryType.SRV, cancellationToken).ConfigureAwait(false);
        string[][] targets = await Task.WhenAll(services.Answers.SrvRecords()
            .Where(static service => service.Target.Value != ".")
            .Select(service => AddressesOfAsync(service, cancellationToken))).ConfigureAwait(false);
        return [.. targets.SelectMany(static addresses => addresses)];
    }

    /// <inheritdoc/>
    public override string ToString() => $"the DNS name '{options.ServiceName}' (discovery.service_name)";

    /// <summary>A target that can't be resolved stays in the list, as a node that doesn't answer. It must not hide the others.</summary>
    private async Task<string[]> AddressesOfAsync(SrvRecord service, CancellationToken cancellation)
    {
        IPAddress[] hosts;
        try
        {
            hosts = await ResolveAsync(service.Target, cancellation).ConfigureAwait(false);
        }
        catch (IOException)
        {
            hosts = [];
        }

        return [.. hosts
            .Select(static host => host.ToString())
            .DefaultIfEmpty(service.Target.Value.TrimEnd('.'))
            .Select(host => NodeAddresses.HostAndPort(host, service.Port))];
    }

    private async Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancellation)
    {
        Task<IDnsQueryResponse>[] queries = [QueryAsync(name, QueryType.A, cancellation), QueryAsync(name, QueryType.AAAA, cancellation)];
        Task both = Task.WhenAll(queries);
        await both.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        IPAddress[] hosts = [.. queries
            .Where(static query => query.IsCompletedSuccessfully)
            .SelectMany(static query => query.Result.Answers.OfType<AddressRecord>())
            .Select(static record => record.Address)];
        // Some servers refuse or ignore the family for which they have no record. So a failure counts only without any address.
        if (hosts.Length == 0)
            await both.ConfigureAwait(false);
        return hosts;
    }

    private async Task<IDnsQueryResponse> QueryAsync(string name, QueryType type, CancellationToken cancellation)
    {
        try
        {
            _client ??= CreateClient();
            IDnsQueryResponse answer = await _client.QueryAsync(name, type, QueryClass.IN, cancellation).ConfigureAwait(false);
            return answer.HasError && answer.Header.ResponseCode != DnsHeaderResponseCode.NotExistentDomain
                ? throw new IOException($"the name server answers '{answer.ErrorMessage}' for {name}")
                : answer;
        }
        catch (DnsResponseException failure)
        {
            // Its own message contains the query's id, so each retry would be logged as a new failure.
            string servers = string.Join(", ", _client!.NameServers);
            throw new IOException(
                $"no name server answers for {name} ({failure.Code}); asked: {servers} (discovery.endpoints), "
                + "each for a fifth of discovery.timeout",
                failure);
        }
    }

    private LookupClient CreateClient()
    {
        IPEndPoint[] servers = [.. options.Endpoints.Select(static endpoint => DiscoveryRules.NameServerOf(endpoint)!)];
        LookupClientOptions lookup = servers.Length == 0 ? new() : new(servers) { AutoResolveNameServers = false };
        // A silent server must leave time for the next one.
        (lookup.UseCache, lookup.Retries, lookup.Timeout) = (false, 0, options.Timeout / 5);
        var client = new LookupClient(lookup);
        return client.NameServers.Count > 0 ? client : throw new IOException("this computer names no name server: set discovery.endpoints");
    }
}
