using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Etcd.Calls;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// The changes for a watcher, a waiting lock or an observer: from the endpoint's feed, or from the history
/// while it is behind.
/// </summary>
/// <param name="call">The rights, and the memory for the changes.</param>
/// <param name="query">The changes. Its first revision is positive.</param>
/// <param name="isRunning">Whether it follows a current revision, so that no compaction refuses it.</param>
internal sealed class LocalWatch(EndpointCall call, WatchQuery query, bool isRunning = true) : IDisposable
{
    private const int IdleCapacityMax = 64;

    private readonly IDisposable? _need = call.NeedWatch(query);
    private readonly Subscription _subscription = call.Backend.Feed.Subscribe(query);

    /// <summary>Whole revisions, in order, for the owner to remove.</summary>
    public Queue<KeyValueChange> Changes { get; } = new();

    /// <summary>It reads further pages of the history while its call holds fewer bytes.</summary>
    public long ReadAheadBytes { get; init; }

    /// <summary>Whether the owner can read a revision page by page, when memory is short.</summary>
    public bool ReadsPages { get; init; }

    /// <summary>Such a revision, which precedes all changes. The owner resets it.</summary>
    public long? LongRevision { get; set; }

    /// <summary>The part of <see cref="WaitAsync"/> before it reads anything. It may be repeated.</summary>
    public ConfiguredTaskAwaitable Idle(CancellationToken stop)
    {
        isRunning |= _subscription.MissingFrom is null;

        // No budget counts the empty places that a large revision has left.
        if (Changes is { Count: 0, Capacity: > IdleCapacityMax }) Changes.TrimExcess();

        // A stream may end with thousands of idle watchers, and an exception costs more than their creation.
        return _subscription.Woken.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Waits until <see cref="Take"/> may have something new, or the token is canceled.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        await Idle(stop);
        if (stop.IsCancellationRequested) return;

        while (_subscription.MissingFrom is { } from && (Changes.Count == 0 || call.Held < ReadAheadBytes))
        {
            if (Changes.Count == 0) call.Release(call.Held);
            try
            {
                var rest = query with { From = from };
                var through = await call.Store.ReadChangesAsync(rest, isRunning, Changes, OnPage, stop);
                isRunning = true;
                if (through is null && Changes.Count > 0) return;

                _subscription.OnRead(through ?? from);
                if (through is not null) continue;

                LongRevision = from;
                return;
            }
            catch (QueryFailedException failed) when (!failed.IsFinal && !stop.IsCancellationRequested)
            {
                if (Changes.Count > 0) return;   // The own server is behind, and there is no leader yet.
            }
        }
    }

    /// <summary>Adds what the feed has. Every change passes the check of the caller's rights here.</summary>
    /// <returns>The revision up to which there are no other changes.</returns>
    public long Take()
    {
        var through = _subscription.Take(Changes, call.TryHoldEvents);
        call.CheckWatch(query);   // Afterwards, when the rights are at least as new as the changes.
        return through;
    }

    /// <summary>Waits for the next change, and releases the memory of the earlier ones.</summary>
    public async Task<KeyValueChange> NextAsync(CancellationToken stop)
    {
        for (; Changes.Count == 0; Take())
        {
            call.Release(call.Held);
            await WaitAsync(stop);
            stop.ThrowIfCancellationRequested();
        }

        return Changes.Dequeue();
    }

    /// <summary>Ends the wait, so that <see cref="Take"/> soon reaches a revision of the store.</summary>
    public void Reach(long revision) => _subscription.Reach(revision);

    public void Dispose()
    {
        _subscription.Dispose();
        _need?.Dispose();
    }

    // Watchers only collect the pages of a revision while few events are unsent, so none blocks another.
    private bool OnPage(int items)
    {
        call.Charge(EndpointCall.ItemBytes * items);
        var (all, open) = (call.Backend.Streams, call.Backend.OpenStreams);
        return !ReadsPages || all.Used - open.Used <= all.Max / 8;
    }
}
