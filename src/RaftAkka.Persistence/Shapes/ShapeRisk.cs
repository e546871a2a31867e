namespace RaftAkka.Persistence.Shapes;

/// <summary>A change of a class that would silently give stored values another meaning.</summary>
/// <param name="Subject">Identifies the change, such as <c>Invoice.TaxPercent=21</c>.</param>
/// <param name="Text">Names the type, the member, the facts and the fix.</param>
internal sealed record ShapeRisk(string Subject, string Text)
{
    /// <summary>
    /// Whether the risk only counts if a stored value is affected. Otherwise the shapes alone prove it.
    /// </summary>
    public bool NeedsWitness => IsWitness is not null;

    public Func<ClassShape, bool> MayHaveWritten { private get; init; } = _ => true;

    public Func<byte[], bool>? IsWitness { private get; init; }

    /// <summary>Whether the risk could affect a value that a shape has written.</summary>
    public bool MayAffect(ClassShape writer) => MayHaveWritten(writer);

    /// <summary>Whether the risk affects a stored value. Corrupt bytes count as unaffected.</summary>
    public bool Affects(ReadOnlySpan<byte> payload)
    {
        try
        {
            return IsWitness?.Invoke(payload.ToArray()) == true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }
}

/// <summary>A risk found in one <see cref="TypeHistory"/>.</summary>
/// <param name="Subject">See <see cref="ShapeRisk"/>.</param>
/// <param name="Text">See <see cref="ShapeRisk"/>.</param>
/// <param name="MayAffect">Whether it could affect a part that an earlier version has written.</param>
/// <param name="Affects">Whether it affects a stored part; null if the shapes alone prove the risk.</param>
internal sealed record TypeRisk(
    string Subject, string Text, Func<TypeShape, bool> MayAffect, Func<StoredPart, bool>? Affects);
