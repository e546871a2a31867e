using System.Text;
using RaftAkka.KeyValue.Data;
using static RaftAkka.Testing.Model.ModelRules;
using State = System.Collections.Immutable.ImmutableSortedDictionary<string, RaftAkka.Testing.Model.ModelEntry>;

namespace RaftAkka.Testing.Model;

/// <summary>The plainest store that can be written: it keeps the whole state of every revision. Its results are text.</summary>
internal sealed class StoreModel
{
    public const int LeaseMemory = 512;

    private readonly List<State> _states = [State.Empty.WithComparers(StringComparer.Ordinal)];

    // The time that is left is null from a grant or renewal until the next tick.
    private readonly SortedDictionary<long, (TimeSpan Whole, TimeSpan? Left)> _leases = [];

    private string? _refusal;

    public long Revision => _states.Count - 1;

    public long CompactedRevision { get; set; }

    /// <summary>The revision of the last compaction by etcd's rules.</summary>
    public long CompactedAt { get; private set; } = -1;

    /// <summary>Queries read no earlier revision. Watches may begin with its own changes.</summary>
    public long EarliestRevision => Math.Max(CompactedRevision, CompactedAt);

    public bool IsOpenForEtcd { get; private set; }

    public long? MemoryLimit { get; set; }

    public long Memory => _states[^1].Keys.Sum(key => MemoryOf(key, _states[^1])) + (LeaseMemory * _leases.Count);

    public IEnumerable<LeaseInfo> Leases => _leases.Select(lease => new LeaseInfo(
        new LeaseId(lease.Key), lease.Value.Whole, lease.Value.Left ?? lease.Value.Whole, KeysOf(lease.Key).Count));

    /// <summary>Runs a transaction, and returns its results or the reason of its refusal.</summary>
    public string Run(Transaction transaction)
    {
        if (ChangesTwice(transaction.Then) || ChangesTwice(transaction.Else)) return "DuplicateKey";

        var (before, state, results) = (_states[^1], _states[^1], new StringBuilder());
        _refusal = null;
        Run(transaction, before, ref state, results);
        if (_refusal is not null) return _refusal;

        // Deletes make no room for the puts of the same transaction.
        var isPermanent = state.Keys.Sum(key => PermanentOf(key, state) - PermanentOf(key, before)) > 0;
        if (IsFullFor(state.Keys.Sum(key => MemoryOf(key, state) - MemoryOf(key, before)), isPermanent)) return "StoreFull";

        if (!ReferenceEquals(state, before)) _states.Add(state);
        return $"{results} at {Revision}";
    }

    /// <summary>Call before each command by etcd's rules. For them, an empty store has revision 1.</summary>
    public void OpenForEtcd()
    {
        IsOpenForEtcd = true;
        if (Revision == 0) _states.Add(_states[0]);
    }

    public string CompactAsEtcd(long revision)
    {
        if (revision <= CompactedAt) return "Compacted";

        (CompactedAt, CompactedRevision) = (revision, Math.Max(CompactedRevision, revision - 1));
        return $"{Revision}";
    }

    public string Read(RangeQuery query, long revision, bool countsFiltered = false) =>
        ModelRules.Read(query, _states[(int)revision], countsFiltered);

    public bool IsFullFor(long growth, bool isPermanent = false) =>
        growth > 0 && Memory + growth > (isPermanent ? MemoryLimit : MemoryLimit * 17 / 16);

    public bool Has(LeaseId lease) => _leases.ContainsKey(lease.Value);

    public bool Grant(LeaseId lease, TimeSpan timeToLive) => _leases.TryAdd(lease.Value, (timeToLive, null));

    public bool Renew(LeaseId lease) => _leases.Remove(lease.Value, out var old) && Grant(lease, old.Whole);

    public TimeSpan TimeToLiveOf(LeaseId lease) => _leases.GetValueOrDefault(lease.Value).Whole;

    public bool Revoke(LeaseId lease)
    {
        if (KeysOf(lease.Value) is { Count: > 0 } keys) _states.Add(_states[^1].RemoveRange(keys));
        return _leases.Remove(lease.Value);
    }

    public void Tick(TimeSpan elapsed)
    {
        foreach (var (id, (whole, left)) in _leases.ToList()) _leases[id] = (whole, (left - elapsed) ?? whole);
        foreach (var lease in Leases.Where(lease => lease.Remaining < TimeSpan.Zero).OrderBy(lease => lease.Remaining)) Revoke(lease.Id);
    }

    /// <summary>The keys that a revision has changed, with their entries before and after it.</summary>
    public IEnumerable<(string Key, ModelEntry? Before, ModelEntry? After)> ChangesOf(long revision)
    {
        var (before, after) = (_states[(int)revision - 1], _states[(int)revision]);
        return before.Keys.Union(after.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .Select(key => (key, before.GetValueOrDefault(key), after.GetValueOrDefault(key)))
            .Where(change => change.Item2 != change.Item3);
    }

    private static int PermanentOf(string key, State state) =>
        state.GetValueOrDefault(key) is { Version.Lease.IsNone: true } ? MemoryOf(key, state) : 0;

    private static int MemoryOf(string key, State state) => state.GetValueOrDefault(key) is { } entry
        ? 112 + key.Length + entry.Value.Length + (entry.Version.Lease.IsNone ? 0 : 80 + key.Length)
        : 0;

    private static string Entries(KeyRange keys, State state) =>
        string.Concat(In(keys, state).Select(entry => (entry.Key, entry.Value.Value, entry.Value.Version)));

    private List<string> KeysOf(long lease) => [.. _states[^1].Where(entry => entry.Value.Version.Lease.Value == lease).Select(e => e.Key)];

    private void Run(Transaction transaction, State before, ref State state, StringBuilder results)
    {
        var holds = transaction.If.All(condition => Holds(condition, before));
        results.Append(holds ? "then(" : "else(");
        foreach (var operation in holds ? transaction.Then : transaction.Else)
        {
            switch (operation)
            {
                case Operation.PutOperation put:
                    var old = state.GetValueOrDefault(Text(put.Key));
                    var lease = put.KeepsLease ? old?.Version.Lease ?? default : put.Lease;
                    if (old is null && (put.KeepsValue || put.KeepsLease)) _refusal ??= "KeyNotFound";
                    if (!lease.IsNone && !Has(lease)) _refusal ??= "LeaseNotFound";

                    var version = new KeyVersion(
                        old?.Version.CreateRevision ?? _states.Count, _states.Count, (old?.Version.Version ?? 0) + 1) { Lease = lease };
                    var value = put.KeepsValue ? old?.Value ?? "" : Text(put.Value);
                    results.Append(version).Append(put.WithPrevious ? Entries(put.Key, state) : "");
                    state = state.SetItem(Text(put.Key), new ModelEntry(value, version));
                    break;
                case Operation.DeleteOperation delete:
                    var deleted = In(delete.Keys, state).Select(entry => entry.Key).ToList();
                    results.Append(deleted.Count).Append(delete.WithPrevious ? Entries(delete.Keys, state) : "");
                    state = state.RemoveRange(deleted);
                    break;
                case Operation.RangeOperation range:
                    results.Append(ModelRules.Read(range.Query, state));
                    break;
                case Operation.NestedOperation nested:
                    Run(nested.Transaction, before, ref state, results);
                    break;
            }

            results.Append(';');
        }

        results.Append(')');
    }
}
