using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Views;

/// <summary>What one code version of a view does with an event that an operator has skipped.</summary>
/// <param name="Code">The fingerprint of everything that determines the view's rows.</param>
/// <param name="Skips">False if that code handles the event.</param>
internal readonly record struct SkipDecision(string Code, bool Skips);

/// <summary>
/// An operator's permission for a view to skip one event. All copies with the same code version share one
/// decision whether to use it, so they have the same rows. The record contains neither the id nor an error,
/// and an erase removes it.
/// </summary>
/// <param name="IdHash">The <see cref="ViewKeys.HashOf"/> of the event's id.</param>
/// <param name="Ticks">The leader's time at the operator's last command.</param>
/// <param name="Orders">The number of those commands.</param>
/// <param name="CoversLater">
/// Whether a code version that skips the event also skips the id's later events.
/// </param>
/// <param name="Decisions">
/// One for each code version. The last belongs to the version that started most recently.
/// </param>
internal sealed record ViewSkip(
    byte[] IdHash, long Ticks, long Orders, bool CoversLater, IReadOnlyList<SkipDecision> Decisions)
{
    public const int DecisionsMax = 32;

    public const int CodeLengthMax = 32;

    /// <summary>Whether the latest code skips the event; null until a copy has reached it.</summary>
    public bool? IsUsed => Decisions is [.., var last] ? last.Skips : null;

    /// <exception cref="InvalidDataException">The bytes are not a valid skip.</exception>
    public static ViewSkip Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var decisions = new List<SkipDecision>();
        var skip = new ViewSkip(
            fields.Bytes().ToArray(), fields.Number(DateTime.MaxValue.Ticks), fields.Number(),
            fields.Number(1) == 1, decisions);
        for (var count = fields.Number(DecisionsMax); count > 0; count--)
            decisions.Add(new SkipDecision(fields.Text(), fields.Number(1) == 1));
        return skip;
    }

    /// <returns>Null if that code has no decision yet.</returns>
    public bool? IsUsedBy(string code) =>
        Decisions.Where(one => one.Code == code).Select(one => (bool?)one.Skips).FirstOrDefault();

    public ViewSkip With(SkipDecision last) => this with
    {
        Decisions = [.. Decisions.Where(one => one.Code != last.Code).TakeLast(DecisionsMax - 1), last],
    };

    public byte[] Encode()
    {
        using var fields = new Packer();
        fields.Bytes(IdHash).Number(Ticks).Number(Orders).Number(CoversLater ? 1 : 0).Number(Decisions.Count);
        foreach (var (code, skips) in Decisions) fields.Text(code).Number(skips ? 1 : 0);
        return fields.ToArray();
    }
}

/// <summary>One item of the answer to <see cref="ListSkips"/>.</summary>
/// <param name="View">The view's name.</param>
/// <param name="Offset">The event's offset.</param>
/// <param name="Skip">What the journal stores.</param>
/// <param name="PersistenceId">Read from the event; empty if the journal no longer has that.</param>
/// <param name="SequenceNr">Read from the event, too.</param>
internal sealed record ListedSkip(
    string View, long Offset, ViewSkip Skip, string PersistenceId, long SequenceNr);
