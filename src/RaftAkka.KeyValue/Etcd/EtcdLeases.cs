using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>The calls of an <see cref="EtcdStore"/> for the leases within a key prefix.</summary>
internal sealed class EtcdLeases(EtcdCall call, ReadOnlyMemory<byte> prefix)
{
    private const string Name = "a request for a lease";

    // Ids rise, so that a list has the leases of one endpoint in the order of their grants, as in etcd.
    // The random steps keep them off the ids that a client derives from one that it got.
    private static long _lastId = Random.Shared.NextInt64(long.MaxValue / 2);

    public async Task<(long Revision, LeaseId Id)> GrantAsync(LeaseId id, TimeSpan timeToLive)
    {
        if (!KeyValueLimits.IsTimeToLive(timeToLive))
            throw new EtcdStoreException(
                EtcdError.TimeToLiveOutOfLimits,
                $"The lease would live for {timeToLive}; the limits are 100 ms and 365 days. Nothing was "
                + "granted. Renew a shorter lease instead.");

        if (id.IsNone) id = new LeaseId(Interlocked.Add(ref _lastId, Random.Shared.Next(1, 1 << 24)));
        var reply = await call.ExecuteAsync(Encode(new GrantLease(id, timeToLive)), Name)
            .ConfigureAwait(false);
        return (ReplyReader.Revision(reply) ?? throw KeyValueClient.NoAnswerTo(Name), id);
    }

    public async Task<(long Revision, TimeSpan? TimeToLive)> RenewAsync(LeaseId id)
    {
        var reply = await call.ExecuteUrgentlyAsync(Encode(new RenewLeases([id]), Dialect.Etcd), Name)
            .ConfigureAwait(false);
        if (LeaseCodec.ReadTimesToLive(reply) is not [var time]) throw KeyValueClient.NoAnswerTo(Name);

        return (ReplyReader.FirstRevision(reply), time > TimeSpan.Zero ? time : null);
    }

    public async Task<long> RevokeAsync(LeaseId id)
    {
        var reply = await call.ExecuteUrgentlyAsync(Encode(new RevokeLease(id)), Name).ConfigureAwait(false);
        var (existed, revision) = ReplyReader.Delete(reply) ?? throw KeyValueClient.NoAnswerTo(Name);
        return existed
            ? revision
            : throw EtcdStoreException.From(KeyValueRefusedException.LeaseNotFound(), 0);
    }

    public async Task<(long Revision, LeaseDetails? Lease)> GetAsync(
        LeaseId id, bool withKeys, bool maySearch)
    {
        var (revision, details) = await ReadPageAsync(id, afterKey: []).ConfigureAwait(false);
        if (details is null || (withKeys && !details.HasMore)) return (revision, details);

        var keys = withKeys ? await AllKeysAsync(details, revision, maySearch).ConfigureAwait(false) : [];
        return (revision, keys is null ? null : new LeaseDetails(details.Lease, keys, HasMore: false));
    }

    public async Task<(long Revision, IReadOnlyList<LeaseId> Leases)> ListAsync()
    {
        var leases = new List<LeaseId>();
        while (true)
        {
            var reply = await call.QueryAsync(Encode(new ListLeases(leases.LastOrDefault())), Name)
                .ConfigureAwait(false);
            var page = LeaseCodec.ReadPage(reply) ?? throw KeyValueClient.NoAnswerTo(Name);
            leases.AddRange(page.Select(lease => lease.Id));
            if (page.Length < KeyValueLimits.PageEntriesMax)
                return (ReplyReader.FirstRevision(reply), leases);
        }
    }

    private async Task<(long Revision, LeaseDetails? Page)> ReadPageAsync(LeaseId id, byte[] afterKey)
    {
        var reply = await call.QueryAsync(Encode(new GetLease(id, afterKey)), Name).ConfigureAwait(false);
        return LeaseCodec.TryReadDetails(reply, out var details)
            ? (ReplyReader.FirstRevision(reply), details)
            : throw KeyValueClient.NoAnswerTo(Name);
    }

    // Null if the lease has ended meanwhile, and the caller may not search.
    private async Task<List<ReadOnlyMemory<byte>>?> AllKeysAsync(
        LeaseDetails first, long revision, bool maySearch)
    {
        var keys = first.Keys.ToList();
        for (var page = first; page is { HasMore: true };)
        {
            (_, page) = await ReadPageAsync(first.Lease.Id, keys[^1].ToArray()).ConfigureAwait(false);
            if (page is null && !maySearch) return null;

            keys.AddRange(page?.Keys ?? []);
        }

        return keys.Count == first.Lease.KeyCount || !maySearch
            ? keys
            : await SearchKeysAsync(first, revision).ConfigureAwait(false);
    }

    // A lease's list of keys has no history, but each entry names its lease at every revision.
    private async Task<List<ReadOnlyMemory<byte>>> SearchKeysAsync(LeaseDetails first, long revision)
    {
        var (keys, last) = (first.Keys.ToList(), first.Keys[^1]);
        while (keys.Count < first.Lease.KeyCount)
        {
            var rest = KeyRange.Prefix(prefix).Beyond(last, descending: false);
            var page = await call.ReadPageAsync(new RangeQuery(rest) { Revision = revision, KeysOnly = true })
                .ConfigureAwait(false);
            if (page.Entries.Count == 0) throw KeyValueClient.NoAnswerTo(Name);

            keys.AddRange(
                page.Entries.Where(entry => entry.Lease == first.Lease.Id).Select(entry => entry.Key));
            last = page.Entries[^1].Key;
        }

        return keys;
    }

    private byte[] Encode(LeaseRequest request, Dialect dialect = Dialect.Native) =>
        Request.Leasing(request, prefix.Span, dialect);
}
