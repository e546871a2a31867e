using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>What has paused all deliveries. The numbers are part of the format.</summary>
internal enum PauseCause
{
    Operator = 0,

    /// <summary>A restore that asked for it.</summary>
    Restore = 1,

    /// <summary>A restore under another cluster id.</summary>
    Copy = 2,
}

/// <summary>The deliveries that an operator or a restore has paused.</summary>
/// <param name="IsAll">Whether all queues and projections are paused.</param>
/// <param name="Classes">The names of the queues with a pause of their own, without their slashes.</param>
/// <param name="Projections">
/// The projections that the global pause has paused. They resume when it ends.
/// </param>
internal sealed record Pauses(bool IsAll, IReadOnlyList<string> Classes, IReadOnlyList<string> Projections)
{
    public static readonly Pauses None = new(IsAll: false, [], []);

    public PauseCause Cause { get; init; }

    public bool IsEmpty => this is { IsAll: false, Classes: [] };

    private static ReadOnlySpan<byte> Key => "Mp"u8;

    public static Pauses ReadFrom(IStateReader view) => view.Find(Key) is { } stored ? Decode(stored) : None;

    /// <exception cref="InvalidDataException">The bytes are not valid pauses.</exception>
    public static Pauses Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var all = fields.Number(1 + (long)PauseCause.Copy);
        return new(all > 0, ReadNames(ref fields), ReadNames(ref fields))
        {
            Cause = (PauseCause)Math.Max(all - 1, 0),
        };
    }

    public bool Covers(string queue) => IsAll || (Classes is not [] && Classes.Contains(queue.TrimEnd('/')));

    public byte[] Encode()
    {
        using var fields = new Packer();
        fields.Number(IsAll ? 1 + (long)Cause : 0);
        foreach (var names in (IReadOnlyList<string>[])[Classes, Projections])
        {
            fields.Number(names.Count);
            foreach (var name in names) fields.Text(name);
        }

        return fields.ToArray();
    }

    public void WriteTo(IStateWriter state)
    {
        if (IsEmpty) state.Delete(Key);
        else state.Put(Key, Encode());
    }

    private static List<string> ReadNames(ref Unpacker fields)
    {
        var names = new List<string>();
        for (var count = fields.Number(); count > 0; count--)
            names.Add(StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax));
        return names;
    }
}
