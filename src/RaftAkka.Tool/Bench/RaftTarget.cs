using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Tool.Bench;

/// <summary>A Raft cluster as a target, with several clients, each in its own actor system.</summary>
internal sealed class RaftTarget : IBenchTarget, IAsyncDisposable
{
    private readonly List<ActorSystem> _systems = [];
    private readonly List<RaftClient> _clients = [];
    private readonly KeyValueClient[] _stores;
    private readonly TimeSpan _timeout;
    private readonly BenchOperation _operation;
    private readonly List<KeyWatcher> _watchers = [];

    private RaftTarget(ClientFile file, BenchSettings settings, TimeSpan? timeout)
    {
        (_timeout, _operation) = (timeout ?? file.Settings.Timeout, settings.Operation);
        var callsEach = (settings.InFlight + settings.Clients - 1) / settings.Clients;
        var each = file.Settings with
        {
            CallsInFlightMax = Math.Max(file.Settings.CallsInFlightMax, callsEach),
        };
        for (var client = 0; client < settings.Clients; client++)
        {
            _systems.Add(RaftCommands.StartSystem(file));
            _clients.Add(RaftClient.Start(_systems[^1], each));
        }
        _stores = [.. _clients.Select(client => new KeyValueClient(client))];
    }

    /// <summary>Starts the clients.</summary>
    /// <param name="file">The settings of the clients.</param>
    /// <param name="settings">The number of clients, and their load.</param>
    /// <param name="timeout">The timeout of a call; null for that of the file.</param>
    public static RaftTarget Start(ClientFile file, BenchSettings settings, TimeSpan? timeout = null) =>
        new(file, settings, timeout);

    /// <summary>The status of the cluster, as soon as it has a quorum, or after the timeout.</summary>
    public Task<ClusterStatus> StatusAsync() =>
        _clients[0].AskAsync(new StatusCall(_timeout) { Until = CanServe }, CancellationToken.None);

    public static bool CanServe(ClusterStatus status) => status is { IsServing: true, UnreachableLeader: null };

    /// <summary>Gives each key a watcher, and waits until all watch. They end with the clients.</summary>
    public async Task StartWatchersAsync(int keys)
    {
        for (var number = 0; number < keys; number++)
        {
            var key = new byte[BenchKey.Bytes];
            BenchKey.Write(number, key);
            _watchers.Add(new KeyWatcher(_stores[number % _stores.Length].WatchAsync(new WatchQuery(key) { WithProgress = true })));
        }

        try
        {
            await Task.WhenAll(_watchers.Select(watcher => watcher.ReachedAsync(0))).WaitAsync(_timeout);
        }
        catch (TimeoutException)
        {
            throw ToolException.Unknown($"The {keys} watches did not begin in time. Nothing was measured. Raise --timeout.");
        }
    }

    public Task Put(int caller, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value)
    {
        var store = _stores[caller % _stores.Length];
        if (_operation == BenchOperation.Txn)
        {
            // Both branches write, so that every transaction can be read back.
            var put = Operation.Put(key, value);
            return store.TransactAsync(new() { If = [Condition.Exists(key)], Then = [Operation.Get(key), put], Else = [put] }, _timeout);
        }

        var written = store.PutAsync(key, value, _timeout);
        return _operation == BenchOperation.Watch ? UntilWatchedAsync(written, _watchers[BenchKey.NumberOf(key.Span)]) : written;
    }

    public Task Get(int caller, ReadOnlyMemory<byte> key) =>
        _stores[caller % _stores.Length].GetAsync(key, _timeout);

    public long RevisionOf(Task put) =>
        _operation == BenchOperation.Txn ? ((Task<TransactionResult>)put).Result.Revision : ((Task<KeyVersion>)put).Result.ModRevision;

    public Reading ReadingOf(Task get) =>
        ((Task<KeyValueEntry?>)get).Result is { } entry ? new Reading(entry.ModRevision, entry.Value) : default;

    public BenchFailure? Classify(Exception failure) => failure switch
    {
        OutcomeUnknownException => BenchFailure.Unknown,
        QueryFailedException or TimeoutException => BenchFailure.ReadFailed,
        // The client has no exception type for this case, so the message decides.
        CommandNotAppliedException refused when refused.Message.Contains("busy", StringComparison.OrdinalIgnoreCase) =>
            BenchFailure.Busy,
        CommandNotAppliedException or NotPermittedException => BenchFailure.NotApplied,
        _ => null,
    };

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.StopAsync()));
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
    }

    private async Task<KeyVersion> UntilWatchedAsync(Task<KeyVersion> put, KeyWatcher watcher)
    {
        var version = await put;
        await watcher.ReachedAsync(version.ModRevision).WaitAsync(_timeout);
        return version;
    }
}
