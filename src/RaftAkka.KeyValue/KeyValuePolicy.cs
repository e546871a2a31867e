using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

/// <summary>
/// Knows the keys that requests to a <see cref="KeyValueMachine"/> access, and which commands are for administrators. That machine
/// brings it along. Only a state machine of your own around the store needs it as <c>raft.tls.key-policy</c>.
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

        // The key, or the prefix of a list or of leases. A query for the store's status has none, and needs the right for all keys.
        foreach (var prefix in prefixes)
            if (decoded.Key.StartsWith(prefix)) return true;
        return false;
    }

    /// <inheritdoc/>
    /// <remarks>The settings of the store, compaction of its history, and the users of its etcd endpoints.</remarks>
    public bool NeedsAdmin(ReadOnlySpan<byte> command)
    {
        Guard.Remove(ref command);
        return Request.KindOf(command) is RequestKind.Compact or RequestKind.Configure
            || command is [_, (byte)RequestKind.ChangeRecord, ..];
    }
}
