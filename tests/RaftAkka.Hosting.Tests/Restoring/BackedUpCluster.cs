using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Backups;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>
/// The servers n0, n1 and so on of a key-value store in this process, with backups in a folder.
/// </summary>
internal sealed class BackedUpCluster(int size, bool listsMembers = false) : IAsyncDisposable
{
    // Empty servers need about nine of the longest election timeouts to find each other, restore and elect.
    // With the timeouts of Patience, that is nearly all of its limit.
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);

    private readonly TempFolder _folder = new();
    private readonly string[] _addresses = [.. FreePorts.Find(size).Select(port => $"127.0.0.1:{port}")];
    private readonly IHost?[] _hosts = new IHost?[size];
    private readonly ConcurrentQueue<string>[] _logs = new ConcurrentQueue<string>[size];

    public string Target => _folder["backups"];

    /// <summary>The cluster's name at the next starts.</summary>
    public string Name { get; set; } = "shop";

    /// <summary>The setting for the next starts.</summary>
    public string? Restore { get; set; }

    /// <summary>Whether the next starts have <c>raft.join = on</c>.</summary>
    public bool Joins { get; set; }

    /// <summary>Adds to the application at the next starts.</summary>
    public Action<RaftBuilder> More { get; set; } = _ => { };

    public BackupCatalogue Backups => BackupCatalogue.Read(new FolderTarget(Target), new("raft"), default);

    private int[] All => [.. Enumerable.Range(0, size)];

    public string DirectoryOf(int server) => _folder[$"n{server}"];

    public RaftClient Client(int server) => _hosts[server]!.Services.GetRequiredService<RaftClient>();

    public Task<HealthReport> HealthAsync(int server) =>
        _hosts[server]!.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    public KeyValueClient Store(int server = 0) => new(Client(server));

    /// <summary>The warnings and errors since the server's start.</summary>
    public string Log(int server) => string.Join('\n', _logs[server]);

    public Task LogsAsync(int server, string text) => Within.Eventually(
        $"n{server} logs '{text}'", () => Task.FromResult(Log(server)),
        log => log.Contains(text, StringComparison.Ordinal));

    public async Task FoundAsync()
    {
        await StartAllAsync();
        await new RaftAdminClient(Client(0)).InitAsync(timeout: Patience.Limit);
    }

    /// <returns>
    /// A moment between all earlier writes and all later ones, once the target can restore it.
    /// </returns>
    public async Task<DateTimeOffset> BackedUpAsync()
    {
        var now = DateTimeOffset.UtcNow;

        // A start can return before any folder exists, which a read takes for an unmounted share.
        await Within.Eventually("the target exists", () => Directory.Exists(Target));
        await Within.Eventually(
            "the backups reach now", () => Backups.Ranges.Any(range => range.Until > now));
        var moment = Backups.Ranges.Last().Until;
        await Within.Eventually(
            "the clock has passed it", () => DateTimeOffset.UtcNow > moment.AddMilliseconds(1));
        return moment;
    }

    public Task StartAllAsync() => Task.WhenAll(All.Select(server => StartAsync(server)));

    public Task StartAsync(int server, string? target = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Logging.AddProvider(new Warnings(_logs[server] = new()));
        builder.Services.AddHealthChecks().AddRaft();
        More(builder.Services.AddPatience().AddRaft(options => Configure(options, server, target ?? Target)));
        return (_hosts[server] = builder.Build()).StartAsync();
    }

    public Task StopAllAsync() => Task.WhenAll(All.Select(StopAsync));

    public async Task StopAsync(int server)
    {
        using var host = _hosts[server];
        _hosts[server] = null;
        if (host is not null) await host.StopAsync();
    }

    public async Task LoseAsync(params int[] servers)
    {
        await Task.WhenAll(servers.Select(StopAsync));
        foreach (var server in servers) Directory.Delete(DirectoryOf(server), recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAllAsync();
        _folder.Dispose();
    }

    private static RaftNodeSettings WithSlowerElections(RaftNodeSettings settings) =>
        settings with { ElectionTimeoutMin = ElectionTimeout, ElectionTimeoutMax = 2 * ElectionTimeout };

    private void Configure(RaftOptions options, int server, string target)
    {
        (options.Cluster, options.Server, options.DataDirectory) =
            (Name, $"n{server}", DirectoryOf(server));
        (options.BackupTarget, options.BackupRestore) = (target, Restore);
        options.StateMachine = () => new KeyValueMachine();
        options.Tune = settings => (size > 1 ? WithSlowerElections(settings) : settings)
            with
        { BackupLossMax = TimeSpan.FromSeconds(1), ReplacesEmpty = true, Joins = Joins };
        if (!listsMembers) options.Address = _addresses[server];
        foreach (var member in All)
        {
            if (listsMembers) options.Members[$"n{member}"] = _addresses[member];
            else options.Servers.Add(_addresses[member]);
        }
    }

    private sealed class Warnings(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) lines.Enqueue(formatter(state, exception));
        }

        public void Dispose()
        {
        }
    }
}
