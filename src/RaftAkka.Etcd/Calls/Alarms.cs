using System.Runtime.InteropServices;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// The alarm NOSPACE. A full store has it until there is room again, and it only reports. An operator can
/// also raise it, for any member id, and then all endpoints refuse new data until it is disarmed.
/// </summary>
internal sealed class Alarms(EndpointRecords records, LocalGroup server, LocalMember member)
{
    private const string Raised = "alarms";   // The member ids, each a little-endian u64.
    private const string Disarmed = "alarms/disarmed";   // Only its version counts.

    public bool IsRaised => records.Current.Find(Raised) is not null;

    /// <summary>Whether refused data still does not fit, and nobody has disarmed the alarm since.</summary>
    public bool IsFull => (server.Machine as KeyValueMachine)?.State.FullSince
        >= (records.Current.Find(Disarmed)?.Version ?? 0);

    /// <summary>The member ids that have the alarm.</summary>
    public IEnumerable<ulong> Members =>
        IdsIn(records.Current.Find(Raised)?.Value).Union(IsFull ? [member.Id] : []);

    /// <summary>Whether an operator's alarm is raised, and the request has a put or a new lease.</summary>
    public bool Forbid(ReadOnlySpan<byte> request) => IsRaised && Request.TryDecode(request, out var decoded)
        && (decoded.Kind is RequestKind.Put or RequestKind.GrantLease
            || (decoded.Transaction is { } transaction && TransactionRules.HasPuts(transaction)));

    public Task RaiseAsync(ulong id, CancellationToken stop) =>
        records.ChangeAsync(Raised, old => BytesOf([.. IdsIn(old).Union([id])]), stop);

    /// <returns>Whether there was an alarm.</returns>
    public async Task<bool> DisarmAsync(ulong id, CancellationToken stop)
    {
        var (wasFull, wasRaised) = (IsFull, IdsIn(records.Current.Find(Raised)?.Value).Contains(id));
        await records.ChangeAsync(Raised, old => BytesOf([.. IdsIn(old).Except([id])]), stop);
        if (wasFull) await records.ChangeAsync(Disarmed, _ => Guid.NewGuid().ToByteArray(), stop);
        return wasFull || wasRaised;
    }

    private static ulong[] IdsIn(byte[]? bytes) => MemoryMarshal.Cast<byte, ulong>(bytes.AsSpan()).ToArray();

    private static byte[]? BytesOf(ulong[] ids) =>
        ids is [] ? null : MemoryMarshal.AsBytes(ids.AsSpan()).ToArray();
}
