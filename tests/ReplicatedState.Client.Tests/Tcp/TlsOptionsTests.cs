using System.Net.Security;
using System.Reflection;
using System.Runtime.CompilerServices;
using ReplicatedState.Client.Tcp;

namespace ReplicatedState.Client.Tests.Tcp;

/// <summary>gRPC gets the application's TLS options whole, and TCP a copy for each host.</summary>
public sealed class TlsOptionsTests
{
    [Fact]
    public void The_copy_has_every_option_but_the_host_and_the_protocols()
    {
        var options = new SslClientAuthenticationOptions();
        PropertyInfo[] properties = [.. options.GetType().GetProperties().Where(static property => property.Name switch
        {
            nameof(options.TargetHost) or nameof(options.ApplicationProtocols) => false,
            nameof(options.AllowRsaPssPadding) or nameof(options.AllowRsaPkcs1Padding) => !OperatingSystem.IsMacOS(),
            _ => true,
        })];
        options.LocalCertificateSelectionCallback = static (_, _, _, _, _) => null!;
        options.RemoteCertificateValidationCallback = static (_, _, _, _) => false;
        foreach (PropertyInfo property in properties)
            property.SetValue(options, OtherThan(property.GetValue(options), property.PropertyType));

        SslClientAuthenticationOptions copy = TcpDialledStream.ForHost(options, "node");

        Assert.Equal("node", copy.TargetHost);
        Assert.DoesNotContain(properties, property => !Equals(property.GetValue(options), property.GetValue(copy)));
    }

    private static object OtherThan(object? usual, Type type) => usual switch
    {
        bool flag => !flag,
        Enum => Enum.GetValues(type).Cast<object>().First(value => !value.Equals(usual)),
        Delegate => usual,
        _ => RuntimeHelpers.GetUninitializedObject(type),
    };
}
