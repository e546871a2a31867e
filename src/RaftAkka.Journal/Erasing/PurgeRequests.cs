using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Erasing;

/// <summary>The erases that no completed purge has covered yet.</summary>
/// <param name="Revision">Increases with each erase. It is 0 if the journal cannot store it yet.</param>
/// <param name="Since">The leader's time at the oldest such erase, in ticks; 0 if there is none.</param>
internal sealed record Unpurged(long Revision, long Since)
{
    public static Unpurged Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return fields.HasMore ? new(fields.Number(), fields.Number()) : new(0, 0);
    }

    public byte[] Encode()
    {
        using var fields = new Packer();
        return fields.Number(Revision).Number(Since).ToArray();
    }
}

/// <summary>Reads the erases that a purge would cover if it started now.</summary>
internal sealed record ReadUnpurged : JournalQuery<Unpurged>;

/// <summary>Records a complete purge. A duplicate changes nothing.</summary>
/// <param name="Revision">The <see cref="Unpurged.Revision"/> at its start.</param>
/// <param name="Began">The purge's start time, in ticks. Any erase that it has missed is more recent.</param>
internal sealed record EndPurge(long Revision, long Began) : JournalCommand;

/// <summary>Lists some pending messages from and to erased ids, without their payloads.</summary>
/// <param name="From">The reminder name (recipient and key) at which the search begins.</param>
internal sealed record ListMessagesOfErased(ReadOnlyMemory<byte> From) : JournalQuery<MessagePage>;
