namespace RaftAkka.KeyValue.Data;

/// <summary>The whole state of a range, or the changes of one revision after it.</summary>
/// <param name="Revision">The revision that a copy has after this update.</param>
/// <param name="Changes">The changes. A whole state is one put for each key, sorted by the keys.</param>
/// <param name="IsWholeState">Whether the update replaces everything that came before it.</param>
public sealed record RangeUpdate(long Revision, IReadOnlyList<KeyValueChange> Changes, bool IsWholeState)
{
    /// <summary>Describes the first ten changes, without values.</summary>
    public override string ToString() =>
        $"RangeUpdate {{ Revision = {Revision}, Changes = {ResultText.List(Changes)}, "
        + $"IsWholeState = {IsWholeState} }}";
}
