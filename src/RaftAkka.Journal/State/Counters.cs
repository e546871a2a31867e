using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>The last offset, id number and upload number assigned. Commands change them in memory.</summary>
internal sealed class Counters
{
    // The format is the feature level plus 1, so that a release cannot open a state beyond its level.
    // No state has level 3, which has no commands.
    private const int FormatMax = 8;

    private (long, long, long, int, byte) _stored;
    private IReadOnlyList<Gap> _gaps = [];

    public long LastOffset { get; set; }

    public long LastId { get; set; }

    public long LastUpload { get; set; }

    /// <summary>
    /// The feature level that a server needs for this state. Level 1 has gaps, reminders and projections.
    /// </summary>
    public byte Level { get; private set; }

    /// <summary>Whether commands follow the rules of level 2: see <see cref="AdoptRules"/>.</summary>
    public bool HasStrictRules => Level >= 2;

    /// <summary>False until the first command of feature level 4, which introduces command ids.</summary>
    public bool MayHaveCommandIds => Level >= 4;

    /// <summary>False until the first command of feature level 5, which introduces aggregate
    /// decisions.</summary>
    public bool MayHaveDecisions => Level >= 5;

    /// <summary>False until the first command of feature level 6, which introduces event headers.</summary>
    public bool MayHaveHeaders => Level >= 6;

    /// <summary>False until the first command of feature level 7, which introduces the catalog.</summary>
    public bool HasCatalog => Level >= 7;

    /// <summary>False until a command has changed a counter, and the counters have been written.</summary>
    public bool AreStored => _stored != default;

    public Gaps Gaps => new(LastOffset, LastId, _gaps);

    private (long, long, long, int, byte) Current => (LastOffset, LastId, LastUpload, _gaps.Count, Level);

    /// <exception cref="InvalidDataException">The state has an unknown format.</exception>
    public static Counters Read(IStateReader state)
    {
        if (state.Find(Keys.Counters) is not { } stored) return new Counters();

        var fields = new Unpacker(stored);
        var format = fields.Number();
        if (format is < 1 or > FormatMax)
            throw new InvalidDataException(
                $"The journal's state has format {format}, and this version knows up to {FormatMax}. "
                + "Nothing was changed. Start the server with the version that wrote it.");

        var counters = new Counters { Level = (byte)(format - 1) };
        (counters.LastOffset, counters.LastId, counters.LastUpload) =
            (fields.Number(), fields.Number(), fields.Number());
        counters._gaps = Gaps.Read(0, 0, fields).All;
        counters._stored = counters.Current;
        return counters;
    }

    public void RaiseLevel(byte level) => Level = Math.Max(Level, level);

    /// <summary>Adds a gap and continues after it. Ignores a gap that starts before the last one
    /// ends.</summary>
    public void AddGap(Gap gap)
    {
        if (_gaps is [.., var last] && gap.Survived < last.Resumed) return;

        _gaps = [.. _gaps, gap];
        LastOffset = Math.Max(LastOffset, gap.Resumed);
        RaiseLevel(1);
    }

    public void WriteIfChanged(IStateWriter state)
    {
        if (_stored == Current) return;

        using var fields = new Packer();
        fields.Number(Level + 1);
        fields.Number(LastOffset).Number(LastId).Number(LastUpload);
        state.Put(Keys.Counters, Gaps.WriteAll(fields).Written);
        _stored = Current;
    }
}
