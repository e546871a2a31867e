using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>
/// Serves a request for the leases within a key prefix; other leases do not exist for it. <see cref="KeyValuePolicy"/> has checked
/// that the client may access the prefix. So a lease gives no client a way to read, keep or delete keys beyond its rights.
/// </summary>
internal sealed class LeaseScope(KeyValueState state, byte[] prefix)
{
    public byte[] Apply(LeaseRequest request, Dialect dialect) => request switch
    {
        GrantLease grant => Grant(grant),
        RenewLeases renew => Renew(renew.Ids, dialect),
        RevokeLease revoke => Revoke(Find(revoke.Id)),
        _ => Reply.Refused(ReplyStatus.Malformed),
    };

    public byte[] Query(LeaseRequest request) => request switch
    {
        GetLease get => LeaseCodec.Details(state.Revision, Find(get.Id) is { } lease ? DetailsOf(lease, get.AfterKey) : null),
        ListLeases list => LeaseCodec.Page(
            state.Revision,
            [.. state.Leases.After(list.After).Where(Contains).Take(KeyValueLimits.PageEntriesMax).Select(state.Leases.InfoOf)]),
        _ => Reply.Refused(ReplyStatus.Malformed),
    };

    private bool Contains(StoredLease lease) => lease.Prefix.AsSpan().StartsWith(prefix);

    private StoredLease? Find(LeaseId id) => state.Leases.Find(id) is { } lease && Contains(lease) ? lease : null;

    private byte[] Grant(GrantLease grant)
    {
        if (!KeyValueLimits.IsTimeToLive(grant.TimeToLive)) return Reply.Refused(ReplyStatus.ValueOutOfLimits);
        if (prefix.Length > KeyValueLimits.LeasePrefixBytesMax) return Reply.Refused(ReplyStatus.KeyOutOfLimits);
        if (state.Leases.Find(grant.Id) is not null) return Reply.Refused(ReplyStatus.LeaseExists);
        if (state.Leases.Count >= KeyValueLimits.LeasesMax) return Reply.Refused(ReplyStatus.TooManyLeases);
        if (!state.HasRoomFor(Footprint.OfLease)) return Reply.Refused(ReplyStatus.StoreFull);

        state.Leases.Add(new StoredLease(grant.Id, grant.TimeToLive, prefix));
        return Reply.Revision(state.Revision);
    }

    private byte[] Renew(IReadOnlyCollection<LeaseId> ids, Dialect dialect)
    {
        var missing = new List<LeaseId>();
        foreach (var id in ids)
        {
            if (Find(id) is { } lease) state.Leases.Renew(lease);
            else missing.Add(id);
        }

        return dialect == Dialect.Etcd
            ? LeaseCodec.TimesToLive(state.Revision, [.. ids.Select(id => Find(id)?.TimeToLive ?? TimeSpan.Zero)])
            : LeaseCodec.Missing(state.Revision, missing);
    }

    private byte[] Revoke(StoredLease? lease)
    {
        if (lease is not null) state.Revoke(lease);
        return Reply.Delete(lease is not null, state.Revision);
    }

    private LeaseDetails DetailsOf(StoredLease lease, byte[] afterKey)
    {
        var (info, keys, bytes) = (state.Leases.InfoOf(lease), new List<ReadOnlyMemory<byte>>(), 0);
        foreach (var key in lease.KeysAfter(afterKey))
        {
            bytes += sizeof(ushort) + key.Length;
            if (keys.Count == KeyValueLimits.PageEntriesMax || bytes > KeyValueLimits.PageBytesMax)
                return new LeaseDetails(info, keys, HasMore: true);
            keys.Add(key);
        }

        return new LeaseDetails(info, keys, HasMore: false);
    }
}
