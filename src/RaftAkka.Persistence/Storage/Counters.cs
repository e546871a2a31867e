using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>The last numbers that the journal has given out. Commands change them in memory.</summary>
internal sealed class Counters
{
    private const int Format = 1;

    private (long, long, long) _stored;

    public long LastOffset { get; set; }

    public long LastId { get; set; }

    public long LastUpload { get; set; }

    /// <exception cref="InvalidDataException">The state has an unknown format.</exception>
    public static Counters Read(IStateReader state)
    {
        if (state.Find(Keys.Counters) is not { } stored) return new Counters();

        var fields = new Unpacker(stored);
        if (fields.Number() is var format and not Format)
            throw new InvalidDataException(
                $"The journal's state has format {format}, and this version knows format {Format}. "
                + "Nothing was changed. Start the server with the version that wrote it.");

        var counters = new Counters();
        (counters.LastOffset, counters.LastId, counters.LastUpload) = counters._stored =
            (fields.Number(), fields.Number(), fields.Number());
        return counters;
    }

    public void WriteIfChanged(IStateWriter state)
    {
        if (_stored == (LastOffset, LastId, LastUpload)) return;

        using var fields = new Packer();
        fields.Number(Format).Number(LastOffset).Number(LastId).Number(LastUpload);
        state.Put(Keys.Counters, fields.Written);
        _stored = (LastOffset, LastId, LastUpload);
    }
}
