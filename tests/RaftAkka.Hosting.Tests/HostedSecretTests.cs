using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedSecretTests : HostedApplication
{
    private readonly string _secret = Secrets.New();

    [Fact]
    public async Task A_server_serves_only_the_clients_with_its_secret()
    {
        await File.WriteAllTextAsync(PathOf("secret"), _secret);
        using var server = Host(services => services.AddRaft(Server), ("Raft:Secret:0", _secret));
        using var friend = Host(AddClient, ("Raft:Client:SecretFile", PathOf("secret")));
        using var stranger = Host(AddClient, ("Raft:Client:Secret", Secrets.New()));
        await Task.WhenAll(server.StartAsync(), friend.StartAsync(), stranger.StartAsync());

        await friend.Services.GetRequiredService<IKeyValueClient>().PutAsync("greeting", "hello");

        var refused = stranger.Services.GetRequiredService<RaftAkka.Client.RaftClient>();
        await Within.Eventually(
            "the stranger learns why", () => refused.StatusAsync(TimeSpan.FromMilliseconds(100)),
            status => status.Servers is [{ Problem: { } problem }]
                && problem.Contains("it has another secret", StringComparison.Ordinal));
        await Task.WhenAll(friend.StopAsync(), stranger.StopAsync());
        await server.StopAsync();

        void AddClient(IServiceCollection services) => services.AddRaftClient(options =>
        {
            options.Cluster = "hosted";
            options.Seeds.Add(Address);
        }).AddTypedClient<IKeyValueClient, KeyValueClient>();
    }

    [Fact]
    public async Task A_shared_actor_system_refuses_a_secret_that_its_transport_would_ignore()
    {
        await File.WriteAllTextAsync(PathOf("node.conf"), $"raft.secret = {_secret}");
        using var host =
            Host(services => services.AddAkka("app", akka => akka.WithRaftInSharedSystem(options =>
        {
            Server(options);
            options.ConfigFile = PathOf("node.conf");
        })));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("A secret is set, but the transport", refused.Message, StringComparison.Ordinal);
    }

    // WithRaft ignores a section with mistakes if the code is complete, which would leave the port open.
    [Fact]
    public async Task A_secret_under_a_misspelt_key_fails_the_start_of_a_server_beside_an_actor_system()
    {
        using var host = Host(
            services => services.AddAkka("app", akka => akka.WithRaft(Server)), ("Raft:Secrets", _secret));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("Did you mean Raft:Secret?", refused.Message, StringComparison.Ordinal);
    }
}
