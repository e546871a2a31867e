using System.Text;
using RaftAkka.Machine;

namespace RaftAkka.KeyValue.Tests;

/// <summary>A machine, spoken to in text and without a cluster.</summary>
internal sealed class Store
{
    private long _index;

    public KeyValueMachine Machine { get; } = new();

    /// <summary>Runs after each command.</summary>
    public event Action? Applied;

    /// <summary>The time of the next command.</summary>
    public DateTimeOffset Now { get; set; } = new(2026, 12, 17, 0, 0, 0, TimeSpan.Zero);

    public KeyVersion Put(string key, string value) =>
        ReplyReader.Put(Apply(Request.Put(Bytes(key), Bytes(value))))!.Value;

    public TransactionResult Put(string key, string value, LeaseId lease) => Run(new() { Then = [Operation.Put(key, value, lease)] });

    public LeaseId Grant(long id, double seconds, string prefix = "")
    {
        var grant = new GrantLease(new LeaseId(id), TimeSpan.FromSeconds(seconds));
        Assert.Equal(ReplyStatus.Done, StatusOf(Request.Leasing(grant, Bytes(prefix))));
        return grant.Id;
    }

    /// <summary>Applies one tick of the log's clock.</summary>
    public void Tick(double seconds)
    {
        Machine.Tick(TimeSpan.FromSeconds(seconds), Now);
        Applied?.Invoke();
    }

    /// <summary>Applies a tick at once, as a leader does after a renewal, and another one after a time.</summary>
    public void Pass(double seconds)
    {
        Tick(0);
        Tick(seconds);
    }

    /// <summary>Lets the server's own time pass.</summary>
    public void Sweep(double seconds)
    {
        ((IReadViews)Machine).Sweep(TimeSpan.FromSeconds(seconds));
        Applied?.Invoke();
    }

    /// <summary>Puts the same value under each key, in this order.</summary>
    public void PutEach(IEnumerable<string> keys, string value = "v")
    {
        foreach (var key in keys) Put(key, value);
    }

    public DeleteResult Delete(string key) => ReplyReader.Delete(Apply(Request.Delete(Bytes(key))))!.Value;

    public CompareAndSwapResult Swap(string key, string? expected, string value) =>
        ReplyReader.Swap(Apply(expected is null
            ? Request.SwapIfAbsent(Bytes(key), Bytes(value))
            : Request.SwapIfValue(Bytes(key), Bytes(expected), Bytes(value))))!.Value;

    public CompareAndSwapResult SwapAt(string key, long expectedModRevision, string value) =>
        ReplyReader.Swap(Apply(Request.SwapIfRevision(Bytes(key), expectedModRevision, Bytes(value))))!.Value;

    public KeyValueEntry? Get(string key)
    {
        Assert.True(ReplyReader.TryGet(Bytes(key), Machine.Query(Request.Get(Bytes(key))), out var entry));
        return entry;
    }

    public KeyValuePage List(string prefix, string from = "", int limit = 1_000) =>
        ReplyReader.List(Machine.Query(Request.List(Bytes(prefix), Bytes(from), limit)))!;

    public TransactionResult Run(Transaction transaction) =>
        ReplyReader.Transaction(Apply(Request.Transact(transaction)))!;

    public RangeResult Range(RangeQuery query) => ReplyReader.Range(Machine.Query(Request.ReadRange(query)))!;

    /// <summary>The values of all keys at a revision.</summary>
    public string StateAt(long revision) => string.Join(
        ' ', Range(new RangeQuery(KeyRange.All) { Revision = revision }).Entries.Select(e => $"{e.KeyText}={e.ValueText}"));

    public KeyValueStatus Status() => ReplyReader.StoreStatus(Machine.Query(Request.Status()))!;

    /// <summary>Another store with the state of this one, through a snapshot.</summary>
    public Store Restored()
    {
        var store = new Store { Now = Now };
        store.Install(this);
        return store;
    }

    /// <summary>Replaces this store's state by that of another one, through a snapshot.</summary>
    public void Install(Store other)
    {
        using var snapshot = new MemoryStream();
        using (var source = other.Machine.CaptureSnapshot()) source.WriteTo(snapshot);
        snapshot.Position = 0;
        Machine.Restore(snapshot);
    }

    public ReadOnlyMemory<byte> Apply(byte[] command, byte level = 0)
    {
        var result = Machine.Apply(new CommittedCommand(
            new LogIndex(++_index), new SessionId(1), new SequenceNumber(_index), command) { Time = Now, FeatureLevel = level });
        Applied?.Invoke();
        return result;
    }

    public ReplyStatus? StatusOf(byte[] command) => ReplyReader.Status(Apply(command));

    public ReplyStatus? StatusOfQuery(byte[] query) => ReplyReader.Status(Machine.Query(query));

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
