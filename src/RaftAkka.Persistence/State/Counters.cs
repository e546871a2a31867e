using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>The last numbers that the journal has given out. Commands change them in memory.</summary>
internal sealed class Counters
{
    // Release 0.2.0 knows only the first, so it cannot open a journal with gaps or new kinds of keys.
    private const int Format = 1;
    private const int FormatWithGaps = 2;

    private (long, long, long, int, bool) _stored;
    private IReadOnlyList<Gap> _gaps = [];

    public long LastOffset { get; set; }

    public long LastId { get; set; }

    public long LastUpload { get; set; }

    /// <summary>
    /// Whether the state may have keys that 0.2.0 does not know, such as those of reminders.
    /// </summary>
    public bool HasNewKeys { get; set; }

    public Gaps Gaps => new(LastOffset, LastId, _gaps);

    private (long, long, long, int, bool) Current =>
        (LastOffset, LastId, LastUpload, _gaps.Count, HasNewKeys);

    /// <exception cref="InvalidDataException">The state has an unknown format.</exception>
    public static Counters Read(IStateReader state)
    {
        if (state.Find(Keys.Counters) is not { } stored) return new Counters();

        var fields = new Unpacker(stored);
        var format = fields.Number();
        if (format is not (Format or FormatWithGaps))
            throw new InvalidDataException(
                $"The journal's state has format {format}, and this version knows up to {FormatWithGaps}. "
                + "Nothing was changed. Start the server with the version that wrote it.");

        var counters = new Counters { HasNewKeys = format == FormatWithGaps };
        (counters.LastOffset, counters.LastId, counters.LastUpload) =
            (fields.Number(), fields.Number(), fields.Number());
        counters._gaps = Gaps.Read(0, 0, fields).All;
        counters._stored = counters.Current;
        return counters;
    }

    /// <summary>Adds a gap and continues after it, unless it does not lie behind the last one.</summary>
    public void AddGap(Gap gap)
    {
        if (_gaps is [.., var last] && gap.Survived < last.Resumed) return;

        (_gaps, LastOffset) = ([.. _gaps, gap], Math.Max(LastOffset, gap.Resumed));
    }

    public void WriteIfChanged(IStateWriter state)
    {
        if (_stored == Current) return;

        using var fields = new Packer();
        fields.Number(_gaps.Count == 0 && !HasNewKeys ? Format : FormatWithGaps);
        fields.Number(LastOffset).Number(LastId).Number(LastUpload);
        state.Put(Keys.Counters, Gaps.WriteAll(fields).Written);
        _stored = Current;
    }
}
