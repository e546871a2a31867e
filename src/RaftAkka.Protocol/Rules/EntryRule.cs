using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Protocol.Rules;

/// <summary>
/// Checks the payload of entries from another server before they are appended. Every server applies an entry
/// in the log, also after a restart, so an invalid entry would stop all of them.
/// </summary>
internal static class EntryRule
{
    /// <summary>
    /// The problem of an entry; null if it is valid. The check only reads the header of each command. The
    /// decoded form could be kept with the entry, to avoid decoding it again.
    /// </summary>
    public static string? Problem(LogEntry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        return IsSound(entry) ? null : $"entry {entry.Id} has an invalid payload for its kind {entry.Kind}";
    }

    private static bool IsSound(LogEntry entry) => entry.Kind switch
    {
        EntryKind.Commands => CommandBatch.TryDecode(entry.Payload, out _),
        EntryKind.Configuration =>
            ConfigurationCodec.TryDecode(entry.Payload.Span, out var members) && !members.IsEmpty,
        EntryKind.Clock => ClockTick.TryDecode(entry.Payload.Span, out _),
        EntryKind.OpenSession => SessionOpening.TryDecode(entry.Payload.Span, out _),
        EntryKind.CloseSession => SessionClosing.TryDecode(entry.Payload.Span, out _),
        EntryKind.LeaderCommand => LeaderCommand.Decode(entry.Payload.Span) is not null,
        EntryKind.NoOp => entry.Payload.IsEmpty,

        // No payload of these kinds has an effect on the state.
        EntryKind.RegisterSession or EntryKind.Digest => true,
        _ => false,
    };
}
