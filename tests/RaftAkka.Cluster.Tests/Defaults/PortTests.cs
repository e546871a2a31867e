using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Hosting;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tls;

namespace RaftAkka.Cluster.Tests.Defaults;

/// <summary>Each way of hosting on an address that is not loopback, as a stranger finds it.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class PortTests
{
    [SkippableFact]
    public Task No_way_of_hosting_serves_a_stranger_unless_it_is_told_to() =>
        OwnNetwork.RunAsync(StartEachWayAsync);

    private static async Task StartEachWayAsync()
    {
        List<string> expected = [], found = [];
        foreach (var way in Ways.All)
        {
            await ExpectAsync(way, "by default", "", way.Serves ? "is refused" : "has no port");
            if (way.Serves) await ExpectAsync(way, "with the opt-out", way.OptOut, "is open");
            if (way.Secured?.Invoke(ClusterSecret.NewText()) is { } secured)
                await ExpectAsync(way, "with a secret", secured, "asks for credentials");
        }

        Assert.True(expected.SequenceEqual(found), string.Join('\n', found.Except(expected)));

        async Task ExpectAsync(Way way, string variant, string hocon, string outcome)
        {
            expected.Add($"{way.Name} {variant} {outcome}");
            found.Add($"{way.Name} {variant} {await OutcomeAsync(way, hocon)}");
        }
    }

    private static async Task<string> OutcomeAsync(Way way, string hocon)
    {
        await Within.Eventually("the earlier start has closed its ports", () => Listeners().Count == 0);
        await using var site = way.Serves
            ? new Site { Hocon = $"{way.Path}.{Permit.Hocon}\n{hocon}" }
            : new Site { Environment = Environments.Development };
        try
        {
            await way.StartAsync(site);
        }
        catch (RaftConfigurationException refusal)
        {
            var namesPort = refusal.Message.Contains($"port {site.Host}:", StringComparison.Ordinal);
            return namesPort ? "is refused" : refusal.Message;
        }

        var guarded = await Task.WhenAll(Listeners().Select(AsksForCredentialsAsync));
        return guarded is [] ? "has no port" : guarded.Contains(false) ? "is open" : "asks for credentials";
    }

    // Also those on loopback, which the other users of a machine can reach.
    private static List<IPEndPoint> Listeners() =>
        [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()];

    // The port speaks TLS, asks for a certificate, and sends no byte to a caller that has none.
    private static async Task<bool> AsksForCredentialsAsync(IPEndPoint port)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(port);
        await using var tls = new SslStream(client.GetStream());
        var hasAsked = false;
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = OwnNetwork.Host,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
                LocalCertificateSelectionCallback = (_, _, _, ofServer, _) =>
                {
                    hasAsked |= ofServer is not null;
                    return null;
                },
            });
            return await tls.ReadAsync(new byte[1]) == 0 && hasAsked;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return hasAsked;
        }
    }
}
