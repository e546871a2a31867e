using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests;

/// <summary>
/// Each group on a port has its own access rules, and they apply with and without a socket.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SharedPortRolesTests : HostedApplication
{
    public enum Route
    {
        SameHost,
        OtherHostInProcess,
        Socket,
    }

    [Theory, InlineData(Route.SameHost), InlineData(Route.OtherHostInProcess), InlineData(Route.Socket)]
    public async Task A_client_has_the_roles_of_its_certificate_in_each_group(Route route)
    {
        using var host = await StartAsync();
        using var system = ActorSystem.Create("other", ConfigurationFactory.ParseString("akka.loggers = []")
            .WithFallback(Patience.Akka).WithFallback(ClientSystem.ConfigOf(listenOn: null, Tls("own.pem"))));
        using var orders = Client("orders");
        using var stock = Client("stock");

        await new KeyValueClient(orders).PutAsync("mine/key", "1", Patience.Limit);
        Assert.Null(await new KeyValueClient(stock).GetAsync("mine/key", Patience.Limit));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => new KeyValueClient(orders).PutAsync("theirs", "1"));
        await Assert.ThrowsAsync<NotPermittedException>(() => new KeyValueClient(orders).GetAsync("theirs"));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => new KeyValueClient(stock).PutAsync("mine/key", "1"));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => new KeyValueClient(orders).ConfigureAsync(new() { StoreBytesMax = 1 << 20 }));
        var backup =
            await Assert.ThrowsAnyAsync<Exception>(() => orders.BackupAsync(Address, PathOf("backup")));
        Assert.Contains("needs the role admin", backup.Message, StringComparison.Ordinal);
        await stock.BackupAsync(Address, PathOf("backup"));

        await system.Terminate();
        await host.StopAsync();

        RaftClient Client(string group) => route switch
        {
            Route.SameHost => host.Services.GetRequiredKeyedService<RaftClient>(group),
            Route.OtherHostInProcess => RaftClient.StartBeside(system, ClientHocon(group, "own.pem")),
            _ =>
                RaftClient.Start(system, RaftConfiguration.ClientSettings(ClientHocon(group, "own.pem"), "")),
        };
    }

    [Fact]
    public async Task A_certificate_with_the_right_name_from_another_authority_gets_no_short_cut()
    {
        using var host = await StartAsync();
        await new KeyValueClient(host.Services.GetRequiredKeyedService<RaftClient>("orders"))
            .PutAsync("mine/key", "1", Patience.Limit);
        WriteCertificate("foreign.pem");
        using var system = ActorSystem.Create("other", Patience.Akka + "akka.loglevel = OFF");
        using var client = RaftClient.StartBeside(system, ClientHocon("orders", "foreign.pem"));

        var status = await client.StatusAsync(TimeSpan.FromSeconds(1));

        Assert.False(Assert.Single(status.Servers).IsReachable);
        await system.Terminate();
        await host.StopAsync();
    }

    // One of the two clients has its leader in the other host, whose answers need the role peer.
    [Fact]
    public async Task A_client_in_a_servers_host_gets_the_answers_of_another_server()
    {
        WriteCertificate("own.pem");
        await File.WriteAllTextAsync(
            PathOf("all.conf"),
            $"{Tls("own.pem")}\nraft.tls.access = [{{ names = [\"CN=n1\"], roles = [peer, write] }}]");
        var second = FreeAddress();
        using var one = Member("n1");
        using var other = Member("n2");
        await Task.WhenAll(one.StartAsync(), other.StartAsync());

        foreach (var host in (IHost[])[one, other])
        {
            var store = new KeyValueClient(host.Services.GetRequiredService<IRaftClient>());
            await store.PutAsync("key", "1", Patience.Limit);
            await Assert.ThrowsAsync<NotPermittedException>(() => store.GetAsync("key", Patience.Limit));
        }

        await Task.WhenAll(one.StopAsync(), other.StopAsync());

        IHost Member(string id) => Host(services => services.AddRaft(options =>
        {
            Server(options);
            (options.Server, options.Members["n2"]) = (id, second);
            options.Tune = Patience.ForServer;
            (options.DataDirectory, options.ConfigFile) = (PathOf(id), PathOf("all.conf"));
        }));
    }

    private async Task<IHost> StartAsync()
    {
        WriteCertificate("own.pem");
        var host = Host(services =>
        {
            Add(services, "orders", "roles = [read, write], keys = [\"mine/\"]");
            Add(services, "stock", "roles = [read, admin]");
        });
        await host.StartAsync();
        return host;
    }

    private void Add(IServiceCollection services, string group, string rule)
    {
        File.WriteAllText(PathOf($"{group}.conf"), $$"""
            {{Tls("own.pem")}}
            raft.tls.access = [{ names = ["CN=n1"], {{rule}} }]
            """);
        services.AddRaft(group, options =>
        {
            Server(options);
            (options.DataDirectory, options.ConfigFile) = (PathOf(group), PathOf($"{group}.conf"));
        });
    }

    private void WriteCertificate(string file)
    {
        using var certificate = HostedTlsTests.SelfSigned();
        File.WriteAllText(
            PathOf(file), $"{certificate.ExportCertificatePem()}\n{HostedTlsTests.KeyOf(certificate)}");
    }

    private string Tls(string file) => $$"""
        raft.tls {
          enabled = on
          certificate = "{{PathOf(file).Replace('\\', '/')}}"
          authorities = ["{{PathOf("own.pem").Replace('\\', '/')}}", "{{PathOf(file).Replace('\\', '/')}}"]
        }
        """;

    private string ClientHocon(string group, string file) =>
        PatientHosting.Hocon
        + $"raft {{ cluster-id = hosted, group = {group}, client.seeds = [\"{Address}\"] }}\n{Tls(file)}";
}
