namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>The base of security tests that every transport must pass.</summary>
public abstract class SecureClusterTest(string transport)
{
    private protected Task<SecureCluster> StartAsync(int nodes, Action<string, ConsensusOptions> configure, bool formsCluster = true) =>
        SecureCluster.StartAsync(nodes, configure, formsCluster, transport: transport);
}
