using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// What an endpoint assumed when it permitted a request. The store refuses the request unless that still
/// holds, so an endpoint needs no round trip to be sure. A guard has feature level 2. After the head of a
/// <see cref="Request"/> come the i64 version, a flag, if it is set a u32 number of ranges and these as in
/// <see cref="RangeCodec"/>, and then the guarded request as a value.
/// </summary>
/// <param name="Version">The <see cref="RecordTable"/> has no later version.</param>
/// <param name="LeaseKeys">
/// Sorted ranges with all keys of each lease that the request renews, revokes or attaches to; null for any.
/// </param>
internal readonly record struct Guard(long Version, IReadOnlyList<KeyRange>? LeaseKeys = null)
{
    private const int RangeBytesMin = 3;

    /// <summary>Takes the guard off a request. Other bytes stay as they are, and give null.</summary>
    public static Guard? Remove(scoped ref ReadOnlySpan<byte> request)
    {
        if (request is not [Request.RecordsVersion, (byte)RequestKind.Guarded, .. var body]) return null;

        var reader = new ByteReader(body);
        var version = reader.I64();
        var ranges = reader.Flag() ? new KeyRange[reader.Count(int.MaxValue, RangeBytesMin)] : null;
        for (var i = 0; i < ranges?.Length; i++) ranges[i] = RangeCodec.ReadRange(ref reader);
        var length = reader.Value().Length;
        if (!reader.EndsHere) return null;

        request = request[^length..];
        return new Guard(version, ranges);
    }

    /// <summary>The leases that a request renews, revokes or attaches to.</summary>
    public static IEnumerable<LeaseId> LeasesOf(ReadOnlySpan<byte> request) =>
        !Request.TryDecode(request, out var decoded) ? [] : decoded switch
        {
            { Lease: RenewLeases renewal } => renewal.Ids,
            { Lease: RevokeLease revocation } => [revocation.Id],
            { Transaction: { } transaction } => LeasesOf(transaction).Where(id => !id.IsNone).Distinct(),
            _ => [],
        };

    /// <summary>The table's version if a reply says that the guard's is outdated; otherwise null.</summary>
    public static long? NewerVersionIn(ReadOnlyMemory<byte> reply) =>
        ReplyReader.Status(reply) == ReplyStatus.Outdated ? ReplyReader.Revision(reply) : null;

    public byte[] Around(ReadOnlySpan<byte> request)
    {
        var head = new GrowingWriter();
        head.U8(Request.RecordsVersion);
        head.U8((byte)RequestKind.Guarded);
        head.I64(Version);
        head.Flag(LeaseKeys is not null);
        if (LeaseKeys is not null) head.U32(LeaseKeys.Count);
        foreach (var range in LeaseKeys ?? []) RangeCodec.Write(head, range);
        head.U32(request.Length);
        return [.. head.Done(), .. request];
    }

    /// <returns>The reply that refuses the request; null if the guard holds.</returns>
    public byte[]? RefusalOf(ReadOnlySpan<byte> request, KeyValueState state)
    {
        if (state.Records.Version > Version)
            return [.. Reply.Refused(ReplyStatus.Outdated), .. Reply.Revision(state.Records.Version)[2..]];

        return LeaseKeys is { } ranges
            && LeasesOf(request).Any(id => state.Leases.Find(id)?.IsWithin(ranges) is false)
            ? Reply.Refused(ReplyStatus.KeyOutsideLease)
            : null;
    }

    private static IEnumerable<LeaseId> LeasesOf(Transaction transaction) =>
        transaction.Then.Concat(transaction.Else).SelectMany(operation => operation switch
        {
            Operation.PutOperation put => [put.Lease],
            Operation.NestedOperation nested => LeasesOf(nested.Transaction),
            _ => [],
        });
}
