using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tls;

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

        var refused = stranger.Services.GetRequiredService<RaftClient>();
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

    // A secret's certificates name no host.
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_client_in_the_servers_process_needs_no_socket_if_it_has_the_secret(bool hasIt)
    {
        using var server = Host(services => services.AddRaft(Server), ("Raft:Secret", _secret));
        await server.StartAsync();
        var secret = hasIt ? _secret : Secrets.New();
        using var system = ActorSystem.Create(
            "other", ClientSystem.ConfigOf(listenOn: null, $"{Patience.Akka}\nraft.secret = {secret}"));

        var servers =
            new LocalServers(RaftHost.Of(system), new() { Cluster = new("hosted"), Seeds = [Address] });

        Assert.Equal(hasIt, servers.IsLocal(Address));
        await system.Terminate();
        await server.StopAsync();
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

    [Fact]
    public async Task A_secret_under_a_misspelt_key_fails_the_start_of_a_server_beside_an_actor_system()
    {
        using var host = Host(
            services => services.AddAkka("app", akka => akka.WithRaft(Server)), ("Raft:Secrets", _secret));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("Did you mean Raft:Secret?", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_in_the_applications_HOCON_is_hidden_and_still_secures_the_server()
    {
        using var host = Host(services => services.AddAkka("app", akka => akka
            .AddHocon($"raft.secret = {_secret}", HoconAddMode.Prepend).WithRaft(Server)));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();

        using var friend = RaftClient.StartBeside(system, $$"""
            raft { cluster-id = hosted, client.seeds = ["{{Address}}"], secret = {{_secret}} }
            """);
        await new KeyValueClient(friend).PutAsync("greeting", "hello", Patience.Limit);

        Assert.DoesNotContain(_secret, $"{system.Settings}", StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_secret_that_comes_after_the_call_and_is_logged_fails_the_start()
    {
        using var host = Host(services => services.AddAkka("app", akka => akka.WithRaft(Server)
            .AddHocon($"raft.secret = {_secret}, akka.log-config-on-start = on", HoconAddMode.Prepend)
            .AddHocon("akka { loggers = [], stdout-loglevel = OFF }", HoconAddMode.Prepend)));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("Rotate the secret", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_files_from_Windows_can_be_joined_for_a_rotation()
    {
        await File.WriteAllTextAsync(PathOf("secret"), $"\uFEFF{_secret}\r\n\uFEFF{Secrets.New()}\r\n");
        await File.WriteAllTextAsync(PathOf("node.conf"), "raft.secret-file = secret");

        Assert.Equal(2, SecretSettings.From(RaftConfigFile.Load(PathOf("node.conf")).Config).Count);
    }

    [Theory, InlineData(10), InlineData(40), InlineData(66)]
    public async Task The_mistake_of_a_wrapped_secret_does_not_quote_its_second_line(int at)
    {
        await File.WriteAllTextAsync(PathOf("node.conf"), $"raft.secret = {_secret.Insert(at, "\n")}\n");

        var refused =
            Assert.Throws<RaftConfigurationException>(() => RaftConfigFile.Load(PathOf("node.conf")));

        Assert.Contains("Line 2: '(hidden)' is a key without", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Raft:Secret", "hunter2")]
    [InlineData("Raft:Secret", "")]
    [InlineData("Raft:Secret:Key", "")]
    [InlineData("Raft:SecretFile", "")]
    [InlineData("Raft:SecretFile", "own")]
    [InlineData("Raft:SecretFile", "missing")]
    public void Another_kind_of_secret_in_the_section_is_refused(string key, string value)
    {
        File.WriteAllText(PathOf("own"), "hunter2");
        if (value is "own" or "missing") value = PathOf(value);
        using var host = Host(_ => { }, (key, value));
        var options = new RaftOptions();
        Server(options);

        var refused = Assert.Throws<RaftConfigurationException>(
            () => new CompanionOptions(host.Services, Patience.Akka).Server(options));

        Assert.DoesNotContain("hunter2", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("raft.secret = MISSING", null, "raft.secret")]
    [InlineData("raft { secret-file = MISSING }", null, "raft.secret-file")]
    [InlineData("raft.secret = MISSING", "Secret", null)]
    [InlineData("raft { secret = off, secret = MISSING }", null, null)]
    public async Task A_secret_that_is_a_missing_variable_is_refused_unless_TLS_is_on_or_meant_to_be_off(
        string hocon, string? option, string? named)
    {
        await File.WriteAllTextAsync(PathOf("node.conf"), hocon.Replace("MISSING", "${?NO_SUCH_VARIABLE}"));
        using var host = Host(_ => { }, option is null ? [] : [($"Raft:{option}", _secret)]);
        var options = new RaftOptions { ConfigFile = PathOf("node.conf") };
        Server(options);

        var failure =
            Record.Exception(() => new CompanionOptions(host.Services, Patience.Akka).Server(options));

        Assert.Equal(
            named is null ? null : $"The variable in {named} is not set, so TLS would be off",
            ((RaftConfigurationException?)failure)?.Mistakes.Single().Split(". ")[0]);
    }
}
