namespace RaftAkka.Persistence.Wire;

/// <summary>
/// The journal's last offset at the time when the sender of a request learned an id's events. It travels,
/// plus 1, in a field that the request's kind leaves unused. So servers of 0.2.0 accept the request, and its
/// clients send none. It only has an effect after a loss or an erase, which those servers cannot apply.
/// </summary>
internal static class KnownOffset
{
    public static bool Fits(in JournalCall call) => call.Kind is CallKind.Read
        or CallKind.Write or CallKind.DeleteEvents or CallKind.SaveSnapshot or CallKind.DeleteSnapshots;

    public static long? Of(in JournalCall call) =>
        (call.Kind == CallKind.DeleteSnapshots ? call.Upload : call.Earliest) is > 0 and var next
        && Fits(call) ? next - 1 : null;

    public static byte[] Encode(in JournalCall call, long offset) => call.Kind == CallKind.DeleteSnapshots
        ? (call with { Upload = offset + 1 }).Encode()
        : (call with { Earliest = offset + 1 }).Encode();
}
