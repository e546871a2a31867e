using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

/// <summary>
/// Determines which keys a request to a <see cref="KeyValueMachine"/> accesses, and which commands are for
/// administrators. That machine uses this policy automatically. Set it as <c>raft.tls.key-policy</c> only for
/// a state machine of your own that wraps the store.
/// </summary>
public sealed class KeyValuePolicy : IKeyPolicy
{
    internal static KeyValuePolicy Instance { get; } = new();

    /// <inheritdoc/>
    public bool IsWithin(ReadOnlySpan<byte> request, ReadOnlySpan<byte> prefix) => IsWithinAny(request, [prefix.ToArray()]);

    /// <inheritdoc/>
    public bool IsWithinAny(ReadOnlySpan<byte> request, IReadOnlyList<byte[]> prefixes)
    {
        if (Request.IsQuota(request)) request = Request.Status();
        if (!Request.TryDecode(request, out var decoded)) return false;

        switch (decoded.Kind)
        {
            case RequestKind.Transaction:
                return TransactionRules.KeysOf(decoded.Transaction!).All(keys => prefixes.Any(prefix => keys.IsWithin(prefix)));
            case RequestKind.Range:
                var range = decoded.Range!.Keys;
                return prefixes.Any(prefix => range.IsWithin(prefix));
            case RequestKind.Watch:
                var watched = decoded.Watch.Query.Keys;
                return prefixes.Any(prefix => watched.IsWithin(prefix));
        }

        // Key holds a single key, or the prefix of a key or lease listing. It is empty for a status query,
        // which therefore needs access to all keys.
        foreach (var prefix in prefixes)
            if (decoded.Key.StartsWith(prefix)) return true;
        return false;
    }

    /// <inheritdoc/>
    /// <remarks>True for changes to the store's settings and to etcd's users, and for compaction of the
    /// history.</remarks>
    public bool NeedsAdmin(ReadOnlySpan<byte> command)
    {
        Guard.Remove(ref command);
        return Request.KindOf(command) is RequestKind.Compact or RequestKind.Configure
            || command is [_, (byte)RequestKind.ChangeRecord, ..];
    }
}
