using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>Runs the commands with a Raft client in its own actor system.</summary>
internal sealed partial class RaftCommands : IClusterCommands
{
    // Long enough for an election, and short enough for a user who waits for an unreachable server.
    public static readonly TimeSpan DefaultStatusTimeout = TimeSpan.FromSeconds(2);

    // A large state takes a while to write.
    private static readonly TimeSpan DefaultSnapshotTimeout = TimeSpan.FromMinutes(1);

    // Logging is off: standard error is reserved for the results of calls.
    private const string SystemConfig = """
        akka {
          actor.provider = remote
          remote.dot-netty.tcp.port = 0
          scheduler.implementation = "RaftAkka.Dispatch.SleepingScheduler, RaftAkka"
          loggers = []
          stdout-loglevel = OFF
          loglevel = OFF
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """;

    private readonly ActorSystem _system;
    private readonly bool _ownsSystem;
    private readonly TimeSpan? _givenTimeout;
    private readonly RaftClient _raft;
    private readonly RaftAdminClient _admin;
    private readonly KeyValueClient _store;
    private readonly TimeSpan _timeout;
    private readonly TimeSpan _statusTimeout;
    private readonly TimeSpan _snapshotTimeout;

    private RaftCommands(
        ActorSystem system, bool ownsSystem, RaftClientSettings settings, TimeSpan? timeout, ReadConsistency consistency)
    {
        (_system, _ownsSystem, Settings, _givenTimeout) = (system, ownsSystem, settings, timeout);
        _timeout = timeout ?? settings.Timeout;

        // Locks use the client's default timeout, which has to exceed the wait for one server, and is at most a day.
        var ticks = Math.Min(Math.Max(_timeout.Ticks, settings.ServerTimeout.Ticks + 1), TimeSpan.TicksPerDay);
        _raft = RaftClient.Start(_system, settings with { Timeout = TimeSpan.FromTicks(ticks) });
        _admin = new RaftAdminClient(_raft);
        _store = new KeyValueClient(_raft).WithReads(consistency);
        _statusTimeout = timeout ?? DefaultStatusTimeout;
        _snapshotTimeout = timeout ?? DefaultSnapshotTimeout;
    }

    public ClusterId Name => Settings.Cluster;

    public RaftClientSettings Settings { get; }

    public RaftClient Client => _raft;

    public static Task<IClusterCommands> ConnectAsync(ClientTarget target) => ConnectAsync(target, _ => { });

    public static Task<IClusterCommands> ConnectAsync(ClientTarget target, Action<IEnumerable<string>> warn) =>
        Task.FromResult<IClusterCommands>(Connect(target, warn));

    public static RaftCommands Connect(ClientTarget target, Action<IEnumerable<string>> warn)
    {
        var file = ClientFile.Load(target);
        warn(file.Warnings);
        return new RaftCommands(StartSystem(file), ownsSystem: true, file.Settings, target.Timeout, target.Consistency);
    }

    /// <summary>Another client in this one's actor system, which may have a port. Dispose of that client first.</summary>
    public RaftCommands Beside(RaftClientSettings settings) =>
        new(_system, ownsSystem: false, settings, _givenTimeout, consistency: default);

    /// <summary>Starts an actor system for clients. It listens only if the file gives it a host.</summary>
    public static ActorSystem StartSystem(ClientFile file) => ActorSystem.Create("raftakka-client", ConfigurationFactory
        .ParseString(ClientSystem.OnlyReplies)
        .WithFallback(file.Config)
        .WithFallback(ConfigurationFactory.ParseString(SystemConfig))
        .WithFallback(HasHost(file.Config) ? Config.Empty : ClientSystem.AddressHocon(listenOn: null))
        .WithFallback(ReferenceConfig.Default));

    private static bool HasHost(Config config) =>
        config.HasPath("akka.remote.dot-netty.tcp.hostname") || config.HasPath("akka.remote.dot-netty.tcp.public-hostname");

    public Task<long> PutAsync(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, CancellationToken stop) =>
        MapErrorsAsync(async () => (await _store.PutAsync(key, value, _timeout, stop)).ModRevision);

    public Task<long?> DeleteAsync(ReadOnlyMemory<byte> key, CancellationToken stop) =>
        MapErrorsAsync(async () =>
            await _store.DeleteAsync(key, _timeout, stop) is { Deleted: true } deleted ? deleted.Revision : (long?)null);

    public Task<long?> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> expected, ReadOnlyMemory<byte> wanted, CancellationToken stop) =>
        MapErrorsAsync(async () =>
            await _store.CompareAndSwapAsync(key, expected.ToArray(), wanted, _timeout, stop) is { Swapped: true } swapped
                ? swapped.Revision
                : (long?)null);

    // Reads page by page: a large store fits neither into one answer nor into the memory of this process.
    public async IAsyncEnumerable<KeyEntry> ListAsync(
        ReadOnlyMemory<byte> prefix, [EnumeratorCancellation] CancellationToken stop)
    {
        ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty;
        while (next is { } from)
        {
            var page = await MapErrorsAsync(
                () => _store.ListPageAsync(prefix, from, timeout: _timeout, cancellationToken: stop));
            foreach (var entry in page.Entries) yield return KeyEntry.Of(entry);
            next = page.Next;
        }
    }

    public Task<T> WithStoreAsync<T>(Func<IKeyValueClient, Task<T>> use) => MapErrorsAsync(() => use(_store));

    public Task<ClusterReport> StatusAsync(CancellationToken stop) =>
        MapErrorsAsync(async () => ClusterReport.Of(await Finder(stop).AllAsync(_statusTimeout)));

    public Task<ClusterStatus> ObserveAsync(StatusCall call, CancellationToken stop) => _raft.AskAsync(call, stop);

    public Task<(long Index, bool WasThere)> SnapshotAsync(string server, CancellationToken stop) =>
        MapErrorsAsync(async () =>
        {
            var found = await Finder(stop).NamedAsync(server, _snapshotTimeout);
            var index = await _raft.TakeSnapshotAsync(found.Address, _snapshotTimeout, stop);
            return (index.Value, WasThere: found.Status?.SnapshotIndex == index);
        });

    public Task<BackupTaken> BackupAsync(string file, string? server, bool overwrite, CancellationToken stop) =>
        MapErrorsAsync(async () =>
        {
            var found = await (server is null
                ? Finder(stop).BackupSourceAsync(_snapshotTimeout)
                : Finder(stop).NamedAsync(server, _snapshotTimeout));
            return await _raft.BackupAsync(found.Address, file, overwrite, _snapshotTimeout, stop);
        });

    public Task<ClusterMembers> MembersAsync(CancellationToken stop) =>
        MapErrorsAsync(() => _admin.MembersAsync(_timeout, stop));

    public Task<ClusterMembers> ChangeMembersAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop) =>
        MapErrorsAsync(() => _admin.ChangeAsync(changes, changes is [MemberChange.Add] ? _snapshotTimeout : _timeout, stop));

    public Task<ClusterMembers> TransferAsync(ServerId? target, CancellationToken stop) =>
        MapErrorsAsync(() => _admin.TransferAsync(target, _timeout, stop));

    public Task<ReplicaComparison> VerifyAsync(CancellationToken stop) =>
        _admin.VerifyAsync(_snapshotTimeout, stop);

    public Task<ReplicaComparison> RepairAsync(ServerId server, bool force, CancellationToken stop) =>
        _admin.RepairAsync(server, force, _snapshotTimeout, stop);

    public async ValueTask DisposeAsync()
    {
        await _raft.StopAsync();
        if (_ownsSystem) await _system.Terminate();
    }

    private ServerFinder Finder(CancellationToken stop) => new(call => _raft.AskAsync(call, stop));

    // A client that finds no leader within its timeout reports that the command was not applied. For the user
    // of this tool, the cluster then has no quorum, which has its own exit status.
    private async Task<T> MapErrorsAsync<T>(Func<Task<T>> call)
    {
        var started = TimeProvider.System.GetTimestamp();
        try
        {
            return await call();
        }
        catch (RaftClientException failed) when (
            failed is not (OutcomeUnknownException or BackupFailedException or NotPermittedException
                    or MembersNotChangedException { Reason: not null })
                && TimeProvider.System.GetElapsedTime(started) >= _timeout)
        {
            throw new ToolException(ExitCode.Unknown, failed.Message, failed);
        }
        catch (ArgumentException refused)
        {
            throw new ToolException(ExitCode.Usage, refused.Message.Split(" (Parameter ")[0], refused);
        }
    }
}
