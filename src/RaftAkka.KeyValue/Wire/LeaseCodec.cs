using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>A command or a query for leases.</summary>
internal abstract record LeaseRequest(RequestKind Kind);

internal sealed record GrantLease(LeaseId Id, TimeSpan TimeToLive) : LeaseRequest(RequestKind.GrantLease);

internal sealed record RenewLeases(IReadOnlyCollection<LeaseId> Ids) : LeaseRequest(RequestKind.RenewLeases);

internal sealed record RevokeLease(LeaseId Id) : LeaseRequest(RequestKind.RevokeLease);

internal sealed record GetLease(LeaseId Id, byte[] AfterKey) : LeaseRequest(RequestKind.GetLease);

internal sealed record ListLeases(LeaseId After) : LeaseRequest(RequestKind.ListLeases);

/// <summary>
/// The format of the requests for leases, and of their results. An id is an i64, a time an i64 in ticks of 100 ns, and a list a u32
/// length and its members. A lease is its id, time to live, remaining time, and u32 number of keys:
/// <code>
///              request                 result
/// GrantLease   id, time to live        i64 revision of the store
/// RenewLeases  list of ids             i64 revision of the store, list of the ids that were not found;
///                                      by etcd's rules, the list has the time to live of each lease instead, or 0
/// RevokeLease  id                      as for a delete
/// GetLease     id, key to start after  i64 revision of the store, flag (found), if so lease, flag (more), list of keys
/// ListLeases   id to start after or 0  i64 revision of the store, list of leases
/// </code>
/// </summary>
internal static class LeaseCodec
{
    private const int LeaseBytes = (3 * sizeof(long)) + sizeof(uint);

    public static void Write(GrowingWriter writer, LeaseRequest request)
    {
        switch (request)
        {
            case GrantLease grant:
                writer.I64(grant.Id.Value);
                writer.I64(grant.TimeToLive.Ticks);
                break;
            case RenewLeases renew: Write(writer, renew.Ids); break;
            case RevokeLease revoke: writer.I64(revoke.Id.Value); break;
            case GetLease get:
                writer.I64(get.Id.Value);
                writer.Key(get.AfterKey);
                break;
            case ListLeases list: writer.I64(list.After.Value); break;
        }
    }

    public static LeaseRequest Read(RequestKind kind, scoped ref ByteReader reader) => kind switch
    {
        RequestKind.GrantLease => new GrantLease(ReadId(ref reader), new TimeSpan(reader.I64())),
        RequestKind.RenewLeases => new RenewLeases(ReadIds(ref reader)),
        RequestKind.RevokeLease => new RevokeLease(new LeaseId(reader.I64())),
        RequestKind.GetLease => new GetLease(new LeaseId(reader.I64()), reader.Key().ToArray()),
        _ => new ListLeases(new LeaseId(reader.I64())),
    };

    /// <summary>Reads an id that must not be 0.</summary>
    public static LeaseId ReadId(scoped ref ByteReader reader)
    {
        var id = new LeaseId(reader.I64());
        if (id.IsNone) reader.Fail();
        return id;
    }

    public static byte[] Missing(long revision, IReadOnlyCollection<LeaseId> missing)
    {
        var writer = Reply.BeginGrowing(revision);
        Write(writer, missing);
        return writer.Done();
    }

    public static LeaseId[]? ReadMissing(ReadOnlyMemory<byte> reply)
    {
        var reader = AfterRevision(reply);
        var missing = ReadIds(ref reader);
        return reader.EndsHere ? missing : null;
    }

    public static byte[] TimesToLive(long revision, IReadOnlyCollection<TimeSpan> times)
    {
        var writer = Reply.BeginGrowing(revision);
        writer.U32(times.Count);
        foreach (var time in times) writer.I64(time.Ticks);
        return writer.Done();
    }

    public static TimeSpan[]? ReadTimesToLive(ReadOnlyMemory<byte> reply)
    {
        var reader = AfterRevision(reply);
        var times = new TimeSpan[reader.Count(KeyValueLimits.RenewalsMax, sizeof(long))];
        for (var i = 0; i < times.Length; i++) times[i] = new TimeSpan(reader.I64());
        return reader.EndsHere ? times : null;
    }

    public static byte[] Details(long revision, LeaseDetails? details)
    {
        var writer = Reply.BeginGrowing(revision);
        writer.Flag(details is not null);
        if (details is null) return writer.Done();

        Write(writer, details.Lease);
        writer.Flag(details.HasMore);
        writer.U32(details.Keys.Count);
        foreach (var key in details.Keys) writer.Key(key.Span);
        return writer.Done();
    }

    public static bool TryReadDetails(ReadOnlyMemory<byte> reply, out LeaseDetails? details)
    {
        details = null;
        var reader = AfterRevision(reply);
        if (!reader.Flag()) return reader.EndsHere;

        var (lease, hasMore) = (ReadLease(ref reader), reader.Flag());
        var keys = new ReadOnlyMemory<byte>[reader.Count(KeyValueLimits.PageEntriesMax, sizeof(ushort))];
        for (var i = 0; i < keys.Length; i++) keys[i] = reader.Key().ToArray();
        details = new LeaseDetails(lease, keys, hasMore);
        return reader.EndsHere;
    }

    public static byte[] Page(long revision, IReadOnlyCollection<LeaseInfo> leases)
    {
        var writer = Reply.BeginGrowing(revision);
        writer.U32(leases.Count);
        foreach (var lease in leases) Write(writer, lease);
        return writer.Done();
    }

    public static LeaseInfo[]? ReadPage(ReadOnlyMemory<byte> reply)
    {
        var reader = AfterRevision(reply);
        var leases = new LeaseInfo[reader.Count(KeyValueLimits.PageEntriesMax, LeaseBytes)];
        for (var i = 0; i < leases.Length; i++) leases[i] = ReadLease(ref reader);
        return reader.EndsHere ? leases : null;
    }

    private static ByteReader AfterRevision(ReadOnlyMemory<byte> reply)
    {
        var reader = ReplyReader.Body(reply);
        _ = reader.I64();
        return reader;
    }

    private static void Write(GrowingWriter writer, IReadOnlyCollection<LeaseId> ids)
    {
        writer.U32(ids.Count);
        foreach (var id in ids) writer.I64(id.Value);
    }

    private static LeaseId[] ReadIds(scoped ref ByteReader reader)
    {
        var ids = new LeaseId[reader.Count(KeyValueLimits.RenewalsMax, sizeof(long))];
        for (var i = 0; i < ids.Length; i++) ids[i] = new LeaseId(reader.I64());
        return ids;
    }

    private static void Write(GrowingWriter writer, LeaseInfo lease)
    {
        writer.I64(lease.Id.Value);
        writer.I64(lease.TimeToLive.Ticks);
        writer.I64(lease.Remaining.Ticks);
        writer.U32(lease.KeyCount);
    }

    private static LeaseInfo ReadLease(ref ByteReader reader) =>
        new(ReadId(ref reader), new TimeSpan(reader.I64()), new TimeSpan(reader.I64()), unchecked((int)reader.U32()));
}
