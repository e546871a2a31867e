using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

/// <summary>A cluster in a dictionary, which fails on demand.</summary>
internal sealed class FakeCluster : IClusterCommands
{
    private readonly SortedDictionary<string, KeyEntry> _entries = new(StringComparer.Ordinal);
    private long _revision;
    private int _membersAsked;

    /// <summary>What every call throws, if anything.</summary>
    public Exception? Failure { get; set; }

    /// <summary>What a change of the members throws, if anything.</summary>
    public Exception? ChangeFailure { get; set; }

    public ClusterReport Report { get; set; } = new(null, 0, false, []);

    public (string File, string? Server, bool Overwrite)? BackupAsked { get; private set; }

    /// <summary>The answers to requests for the members, in order. The last one repeats.</summary>
    public Queue<ClusterMembers> Members { get; } = new();

    /// <summary>The answer to a change; null for the next list of members.</summary>
    public ClusterMembers? Changed { get; set; }

    /// <summary>Cancelled in the middle of a change, as by Ctrl-C; null for no cancellation.</summary>
    public CancellationTokenSource? Cancel { get; set; }

    /// <summary>Cancelled at the call of this number for the members; null for no cancellation.</summary>
    public (CancellationTokenSource Cancel, int Call)? CancelAtMembers { get; set; }

    public string? TransferAsked { get; private set; }

    public List<MemberChange> ChangesAsked { get; } = [];

    public bool IsDisposed { get; private set; }

    public Task<long> PutAsync(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, CancellationToken stop)
    {
        ThrowOnDemand();
        var before = _entries.GetValueOrDefault(Name(key));
        _revision++;
        _entries[Name(key)] = new KeyEntry(
            key, value, before?.CreateRevision ?? _revision, _revision, (before?.Version ?? 0) + 1);
        return Task.FromResult(_revision);
    }

    public Task<KeyEntry?> GetAsync(ReadOnlyMemory<byte> key, long revision, CancellationToken stop)
    {
        ThrowOnDemand();
        RevisionAsked = revision;
        return Task.FromResult(_entries.GetValueOrDefault(Name(key)));
    }

    public Task<long?> DeleteAsync(ReadOnlyMemory<byte> key, CancellationToken stop)
    {
        ThrowOnDemand();
        return Task.FromResult(_entries.Remove(Name(key)) ? ++_revision : (long?)null);
    }

    public async Task<long?> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> expected, ReadOnlyMemory<byte> wanted, CancellationToken stop)
    {
        ThrowOnDemand();
        var entry = _entries.GetValueOrDefault(Name(key));
        return entry is not null && entry.Value.Span.SequenceEqual(expected.Span)
            ? await PutAsync(key, wanted, stop)
            : null;
    }

    /// <summary>What a list brings instead of the entries that were put.</summary>
    public Func<IEnumerable<KeyEntry>>? Listing { get; set; }

    public async IAsyncEnumerable<KeyEntry> ListAsync(
        ReadOnlyMemory<byte> prefix, [EnumeratorCancellation] CancellationToken stop)
    {
        ThrowOnDemand();
        await Task.CompletedTask;
        foreach (var entry in Listing?.Invoke() ?? _entries.Values.Where(entry => entry.Key.Span.StartsWith(prefix.Span)))
            yield return entry;
    }

    /// <summary>The revision of the last get, and 0 for the current one.</summary>
    public long? RevisionAsked { get; private set; }

    /// <summary>The last range query, with the limit of the whole list.</summary>
    public (RangeQuery Query, int Limit)? RangeAsked { get; private set; }

    public Transaction? TransactionAsked { get; private set; }

    /// <summary>The answer to a transaction.</summary>
    public TransactionResult Transacted { get; set; } = new(true, 7, []);

    public IAsyncEnumerable<KeyEntry> ListAsync(RangeQuery query, int limit, CancellationToken stop)
    {
        RangeAsked = (query, limit);
        return ListAsync(query.Keys.First, stop);
    }

    public Task<long> CountAsync(RangeQuery query, CancellationToken stop)
    {
        RangeAsked = (query, 0);
        return Task.FromResult((long)_entries.Count);
    }

    public Task<TransactionResult> TransactAsync(Transaction transaction, CancellationToken stop)
    {
        ThrowOnDemand();
        TransactionAsked = transaction;
        return Store?.TransactAsync(transaction, cancellationToken: stop) ?? Task.FromResult(Transacted);
    }

    public Task<long> CompactAsync(long? revision, CancellationToken stop)
    {
        ThrowOnDemand();
        return Task.FromResult(revision ?? _revision);
    }

    /// <summary>What a watch brings, before <see cref="Cancel"/> or its end.</summary>
    public IReadOnlyList<RevisionChanges> Changes { get; set; } = [];

    public WatchQuery? WatchAsked { get; private set; }

    public Task<long> RevisionAsync(KeyRange keys, CancellationToken stop)
    {
        ThrowOnDemand();
        return Task.FromResult(_revision);
    }

    public async IAsyncEnumerable<RevisionChanges> WatchAsync(WatchQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        WatchAsked = query;
        await Task.CompletedTask;
        foreach (var revision in Changes) yield return revision;

        if (Cancel is null) yield break;
        await Cancel.CancelAsync();
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>A real store, for transactions and for the verbs that use its client; null if the test needs none.</summary>
    public IKeyValueClient? Store { get; set; }

    public Task<T> WithStoreAsync<T>(Func<IKeyValueClient, Task<T>> use) => use(Store!);

    public Task<ClusterReport> StatusAsync(CancellationToken stop)
    {
        ThrowOnDemand();
        return Task.FromResult(Report);
    }

    ClusterId IClusterCommands.Name => ClientTarget.DefaultCluster;

    /// <summary>The id of the server that answers at each address.</summary>
    public Dictionary<string, string> Listeners { get; } = [];

    public Task<ClusterStatus> ObserveAsync(StatusCall call, CancellationToken stop) =>
        Task.FromResult(new ClusterStatus(Leader: null, default, HasQuorum: false, [])
        {
            Outsiders = Listeners.TryGetValue(call.OnlyAt ?? "", out var id)
                ? [new(new(id), default, new(default, null, []), default, default, default)]
                : [],
        });

    public Task<(long Index, bool WasThere)> SnapshotAsync(string server, CancellationToken stop)
    {
        ThrowOnDemand();
        return Task.FromResult(server switch
        {
            "n1" => (41L, false),
            "n2" => (41L, true),
            _ => throw new SnapshotFailedException($"{server} did not answer"),
        });
    }

    public Task<BackupTaken> BackupAsync(string file, string? server, bool overwrite, CancellationToken stop)
    {
        ThrowOnDemand();
        BackupAsked = (file, server, overwrite);
        return Task.FromResult(new BackupTaken(
            new ServerId(server ?? "n2"), new EntryId(new Term(3), new LogIndex(41)), Bytes: 1234));
    }

    public Task<ClusterMembers> MembersAsync(CancellationToken stop)
    {
        ThrowOnDemand();
        _membersAsked++;
        if (CancelAtMembers is { } at && at.Call == _membersAsked)
        {
            at.Cancel.Cancel();
            stop.ThrowIfCancellationRequested();
        }

        return Task.FromResult(Members.Count > 1 ? Members.Dequeue() : Members.Peek());
    }

    public Task<ClusterMembers> ChangeMembersAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop)
    {
        ThrowOnDemand();
        if (ChangeFailure is not null) throw ChangeFailure;

        ChangesAsked.AddRange(changes);
        if (Cancel is { } cancel)
        {
            cancel.Cancel();
            stop.ThrowIfCancellationRequested();
        }

        return Task.FromResult(Changed ?? Members.Peek());
    }

    /// <summary>The answer to a comparison or a repair.</summary>
    public ReplicaComparison Comparison { get; set; } = new(LogIndex.Zero, []);

    public (string Server, bool Force)? RepairAsked { get; private set; }

    public Task<ReplicaComparison> VerifyAsync(CancellationToken stop) => Task.FromResult(Comparison);

    public Task<ReplicaComparison> RepairAsync(ServerId server, bool force, CancellationToken stop)
    {
        RepairAsked = (server.Value, force);
        return VerifyAsync(stop);
    }

    public Task<ClusterMembers> TransferAsync(ServerId? target, CancellationToken stop)
    {
        ThrowOnDemand();
        TransferAsked = target?.Value ?? "anyone";
        return MembersAsync(stop);
    }

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return ValueTask.CompletedTask;
    }

    private static string Name(ReadOnlyMemory<byte> key) => Encoding.Latin1.GetString(key.Span);

    private void ThrowOnDemand()
    {
        if (Failure is not null) throw Failure;
    }
}
