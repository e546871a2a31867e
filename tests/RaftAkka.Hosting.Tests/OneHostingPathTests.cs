using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting.Leadership;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Settings;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests;

/// <summary><c>AddRaft</c> and <c>WithRaft</c> can do the same.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class OneHostingPathTests : HostedApplication
{
    private readonly Desk _desk = new();

    public static TheoryData<string> Ways => ["AddRaft", "WithRaft"];

    [Theory, MemberData(nameof(Ways))]
    public async Task A_server_has_appsettings_services_health_checks_and_a_leader_service(string way)
    {
        using var host = Application(
            way, raft => raft.UseStateMachine<Greetings>(),
            [.. Required("Raft"), ("Raft:Group", "orders"), ("Raft:Client:Timeout", "420 s")]);
        await host.StartAsync();

        var client = ClientOf(host, "orders");
        Assert.Equal("hello, ann", await new StateMachineClient<string, string>(client).ExecuteAsync("ann"));
        Assert.Equal(TimeSpan.FromSeconds(420), ((IOrderingClient)client).Timeout);
        Assert.Equal([HealthStatus.Healthy, HealthStatus.Healthy], await HealthAsync(host));
        Assert.True(await _desk.Token.Task.WaitAsync(Patience.Limit) > 0);

        await host.StopAsync();
        Assert.True(_desk.IsDisposed);
    }

    [Theory, MemberData(nameof(Ways))]
    public async Task The_stop_of_an_application_records_the_end_of_the_log(string way)
    {
        using var host = Application(way, raft => raft.UseStateMachine<Greetings>(), Required("Raft"));
        await host.StartAsync();
        await _desk.Token.Task.WaitAsync(Patience.Limit);

        await host.StopAsync();

        using var disk = ReadOnlyDisk.At(PathOf("n1"));
        using var control = new ControlFile(disk);
        control.Open();
        Assert.Equal(1, control.State.Stop.Segment);
    }

    [Theory, MemberData(nameof(Ways))]
    public async Task A_failed_server_can_stop_the_application_with_an_error(string way)
    {
        File.WriteAllText(PathOf("n1"), "in the way");
        using var host = Application(way, Server, ("Raft:StopApplicationOnFailure", "true"));
        var health = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync();

        var thrown = await Record.ExceptionAsync(
            () => host.WaitForShutdownAsync().WaitAsync(Patience.Limit));

        (var status, Environment.ExitCode) = (Environment.ExitCode, 0);
        Assert.True(way == "AddRaft" ? thrown is InvalidOperationException : status == 1, $"{thrown}");
        Assert.Equal(HealthStatus.Unhealthy, (await health.CheckHealthAsync()).Entries["raft-live"].Status);
    }

    [Theory, MemberData(nameof(Ways))]
    public async Task A_mistake_in_appsettings_stops_the_start(string way)
    {
        using var host = Application(
            way, raft => raft.UseStateMachine<Greetings>(), [.. Required("Raft"), ("Raft:Lisen", Address)]);

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync());

        Assert.Contains("Did you mean Raft:Listen?", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Code_comes_before_appsettings_and_a_named_group_has_its_own_section()
    {
        using var host = Host(
            services => services.AddPatientAkka("app", akka => akka
                .WithRaft(raft =>
                {
                    (raft.Group, raft.DataDirectory) = ("orders", PathOf("from-code"));
                    raft.UseStateMachine(_ => new KeyValueMachine());
                })
                .WithRaftClient(client => client.Group = "orders")),
            Required("Raft:Groups:orders"));
        await host.StartAsync();

        await new KeyValueClient(ClientOf(host, "orders")).PutAsync("greeting", "hello");

        Assert.Equal((true, false), (Directory.Exists(PathOf("from-code")), Directory.Exists(PathOf("n1"))));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_mistake_in_appsettings_stops_the_start_also_if_code_has_all_required_settings()
    {
        using var host = Application("WithRaft", Server, ("Raft:NodeId", "7"));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("Raft:NodeId is not a setting", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Appsettings_come_before_the_file()
    {
        File.WriteAllText(PathOf("n1.conf"), "raft.data-directory = from-file");
        using var host = Application("WithRaft", FromFile, ("Raft:DataDirectory", PathOf("own")));
        await host.StartAsync();

        await new KeyValueClient(ClientOf(host, "raft")).PutAsync("greeting", "hello");

        Assert.Equal((false, true), (Directory.Exists(PathOf("from-file")), Directory.Exists(PathOf("own"))));
        await host.StopAsync();

        void FromFile(RaftOptions raft)
        {
            Server(raft);
            (raft.DataDirectory, raft.ConfigFile) = ("", PathOf("n1.conf"));
        }
    }

    [Fact]
    public async Task A_health_check_without_a_server_says_so()
    {
        using var host = Host(services => services.AddHealthChecks().AddRaft());

        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Contains("No server", report.Entries["raft-live"].Description, StringComparison.Ordinal);
    }

    private static RaftClient ClientOf(IHost host, string group) =>
        host.Services.GetService<RaftClient>()
        ?? host.Services.GetRequiredService<ActorSystem>().GetRaftClient(group);

    private static async Task<IEnumerable<HealthStatus>> HealthAsync(IHost host)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return [report.Entries["raft-live"].Status, report.Entries["raft-ready"].Status];
    }

    private (string, string?)[] Required(string section) =>
    [
        ($"{section}:Cluster", "hosted"), ($"{section}:Server", "n1"), ($"{section}:Members:n1", Address),
        ($"{section}:DataDirectory", PathOf("n1")),
    ];

    private IHost Application(string way, Action<RaftOptions> configure, params (string, string?)[] settings)
    {
        return Host(Add, settings);

        void Add(IServiceCollection services)
        {
            services.AddSingleton(_desk).AddHealthChecks().AddRaft();
            if (way == "AddRaft") services.AddRaft(configure).AddLeaderService<Porter>(TimeSpan.Zero);
            else
                services.AddPatientAkka("app", akka =>
                    akka.WithRaft(configure).WithRaftClient().WithRaftLeaderService<Porter>(TimeSpan.Zero));
        }
    }

    private sealed class Desk
    {
        public string Greeting { get; } = "hello";

        public TaskCompletionSource<long> Token { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsDisposed { get; set; }
    }

    private sealed class Greetings(Desk desk) : StateMachine<int, string, string>(0)
    {
        public override string Apply(string command, CommandContext context) => $"{desk.Greeting}, {command}";
    }

    private sealed class Porter(Desk desk) : ILeaderService, IDisposable
    {
        public Task RunAsync(long fencingToken, CancellationToken stoppingToken)
        {
            desk.Token.TrySetResult(fencingToken);
            return new TaskCompletionSource().Task.WaitAsync(stoppingToken);
        }

        public void Dispose() => desk.IsDisposed = true;
    }
}
