using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RaftAkka.Log;
using RaftAkka.Server;
using RaftAkka.Telemetry;
using RaftAkka.Testing;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace RaftAkka.Hosting.Tests;

/// <summary>What an application's <see cref="ILogger"/> gets from an embedded server.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostLogTests : HostedApplication
{
    private readonly ConcurrentQueue<HostLine> _lines = new();

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_line_has_a_category_and_an_event_id(bool inApplicationSystem)
    {
        using var host = Host(services => Add(services, inApplicationSystem, Server));
        await host.StartAsync();

        var line = await LineAsync("elected leader");

        Assert.Equal(
            ("RaftAkka.Server.RaftServer", LogLevel.Information, 201, "Elected"), (line.Category, line.Level, line.Id.Id, line.Id.Name));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("raft", "raft "), InlineData("orders", "group orders: raft ")]
    public async Task A_line_names_its_group_unless_that_is_the_default_one(string group, string start)
    {
        using var host = Host(services => Add(services, inApplicationSystem: false, options =>
        {
            Server(options);
            options.Group = group;
        }));
        await host.StartAsync();

        await host.Services.GetRequiredService<Client.IRaftClient>().QueryAsync(default, Patience.Limit);

        foreach (var text in (string[])["starting RaftAkka", "elected leader", "connected to leader"])
            Assert.StartsWith(start, (await LineAsync(text)).Text, StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_doubtful_setting_is_a_warning(bool inApplicationSystem)
    {
        await File.WriteAllTextAsync(PathOf("raft.conf"), "join = on");
        using var host = Host(services => Add(services, inApplicationSystem, options =>
        {
            Server(options);
            options.ConfigFile = PathOf("raft.conf");
        }));
        await host.StartAsync();

        var line = await LineAsync("Did you mean raft.join?");

        Assert.Equal((LogLevel.Warning, "SettingDoubtful"), (line.Level, line.Id.Name));
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Failed_attempts_to_reach_a_dead_peer_are_only_logged_for_debugging(bool inApplicationSystem)
    {
        var dead = FreeAddress();
        using var host = Host(services => Add(services, inApplicationSystem, options =>
        {
            Server(options);
            options.Members["n2"] = dead;
        }));
        await host.StartAsync();

        await Within.Eventually("three attempts fail", () => _lines.Count(line => line.Has("Tried to associate")) >= 3);

        Assert.All(_lines.Where(line => line.Id.Id == 0 && line.Has(dead)), line => Assert.Equal(LogLevel.Debug, line.Level));
        await host.StopAsync();
    }

    [Fact]
    public async Task Other_warnings_of_the_applications_actor_system_keep_their_level()
    {
        using var host = Host(services => Add(services, inApplicationSystem: true, Server));
        await host.StartAsync();

        host.Services.GetRequiredService<ActorSystem>().Log.Warning("out of coffee");

        Assert.Equal(LogLevel.Warning, (await LineAsync("out of coffee")).Level);
        await host.StopAsync();
    }

    [Theory]
    [InlineData(typeof(RaftServer)), InlineData(typeof(DurableLog))]
    public async Task A_warning_of_a_servers_actor_has_its_group_in_each_assembly(Type actor)
    {
        using var host = Host(services => Add(services, inApplicationSystem: true, Server));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var log = new BusLogging(system.EventStream, "akka://app/user/orders/7", actor, system.Settings.LogFormatter);

        log.Warning(LogId.DirectoryProblem, "out of tea");

        Assert.Equal("group orders: out of tea", (await LineAsync("out of tea")).Text);
        await host.StopAsync();
    }

    private void Add(IServiceCollection services, bool inApplicationSystem, Action<RaftOptions> server)
    {
        services.AddLogging(logging => logging.SetMinimumLevel(LogLevel.Debug).AddProvider(new CollectingLogger("", _lines)));
        if (!inApplicationSystem)
        {
            services.AddRaft(server);
            return;
        }

        services.AddPatientAkka("app", akka =>
        {
            ApplicationLoggers.Configure(akka);
            akka.AddHocon("akka.remote.retry-gate-closed-for = 100 ms", HoconAddMode.Prepend).WithRaftInSharedSystem(server);
        });
    }

    private async Task<HostLine> LineAsync(string text)
    {
        await Within.Eventually($"the log says '{text}'", () => _lines.Any(line => line.Has(text)));
        return _lines.First(line => line.Has(text));
    }

    private sealed record HostLine(string Category, LogLevel Level, EventId Id, string Text)
    {
        public bool Has(string text) => Text.Contains(text, StringComparison.Ordinal);
    }

    private sealed class CollectingLogger(string category, ConcurrentQueue<HostLine> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => new CollectingLogger(categoryName, lines);

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            lines.Enqueue(new HostLine(category, logLevel, eventId, formatter(state, exception)));

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<T>(T state) where T : notnull => null;

        public void Dispose()
        {
        }
    }
}
