using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;
using PermissionType = RaftAkka.Etcd.Proto.Permission.Types.Type;

namespace RaftAkka.Etcd.Auth;

/// <summary>
/// Checks requests against a user's ranges, in place of a certificate's prefixes. As in etcd, the right to
/// write a key does not include reading it, and adjacent ranges add up.
/// </summary>
internal sealed class UserPolicy(IReadOnlyList<Permission> permissions) : IKeyPolicy
{
    private static readonly KeyValuePolicy Store = KeyValuePolicy.Instance;

    private readonly List<KeyRange> _readable = Merge(permissions, except: PermissionType.Write);

    public List<KeyRange> Writable { get; } = Merge(permissions, except: PermissionType.Read);

    // No key is empty, so the keys from the zero byte on are all keys.
    public static KeyRange KeysOf(Permission permission) => (permission.Key, permission.RangeEnd) switch
    {
        (var key, []) => KeyRange.Key(key.Memory),
        (var key, [0]) => KeyRange.From(key is [0] ? default : key.Memory),
        var (key, end) => KeyRange.Between(key is [0] ? default : key.Memory, end.Memory),
    };

    public bool MayRead(KeyRange keys) => Cover(_readable, keys);

    public bool NeedsAdmin(ReadOnlySpan<byte> command) => Store.NeedsAdmin(command);

    public bool IsWithin(ReadOnlySpan<byte> request, ReadOnlySpan<byte> prefix) =>
        Request.TryDecode(request, out var decoded) && decoded switch
        {
            { Transaction: { } transaction } => Permits(transaction),
            { Range: { } query } => MayRead(query.Keys),
            { Kind: RequestKind.Watch } => MayRead(decoded.Watch.Query.Keys),
            { Kind: RequestKind.Get } => MayRead(decoded.Key.ToArray()),
            { Kind: RequestKind.Put } => Cover(Writable, decoded.Key.ToArray()),
            _ => decoded.Lease is not null,   // Only the store knows a lease's keys: see Guard.
        };

    private static bool Cover(List<KeyRange> ranges, KeyRange keys) =>
        ranges.Exists(range => range.Contains(keys.First.Span) && !EndsBefore(range, keys));

    private static bool EndsBefore(KeyRange range, KeyRange other) =>
        range.End is { } end && other.EndsAfter(end.Span);

    private static List<KeyRange> Merge(IEnumerable<Permission> permissions, PermissionType except)
    {
        var merged = new List<KeyRange>();
        foreach (var next in permissions.Where(one => one.PermType != except).Select(KeysOf)
                     .OrderBy(range => range.First.ToArray(), ByteOrder.Instance))
        {
            if (merged is not [.., var last] || last.End?.Span.SequenceCompareTo(next.First.Span) < 0)
                merged.Add(next);
            else if (EndsBefore(last, next))
                merged[^1] = next.Onward(last.First);
        }

        return merged;
    }

    private bool Permits(Transaction transaction) =>
        transaction.If.All(condition => MayRead(condition.Keys))
        && transaction.Then.Concat(transaction.Else).All(operation => operation switch
        {
            Operation.RangeOperation range => MayRead(range.Query.Keys),
            Operation.PutOperation put => MayWrite(put.Key, put.WithPrevious),
            Operation.DeleteOperation delete => MayWrite(delete.Keys, delete.WithPrevious),
            _ => operation is Operation.NestedOperation nested && Permits(nested.Transaction),
        });

    private bool MayWrite(KeyRange keys, bool reads) => Cover(Writable, keys) && (!reads || MayRead(keys));
}
