namespace RaftAkka.Testing.Judging;

/// <summary>
/// An operation of a violation, in its original and its weakened form: without its answer, or a cas as a plain write. If
/// the weakened operations have no legal order, the original ones have none either.
/// </summary>
internal readonly record struct Kept(KeyOperation AsItWas, KeyOperation Counted)
{
    public Kept(KeyOperation operation) : this(operation, operation) { }

    public bool OnlyReads => Counted.OnlyReads;

    public Kept WithoutAnswer() => this with { Counted = Counted.WithoutAnswer() };

    /// <summary>
    /// A cas that swapped, or may have, as a put: it wrote the same, and need not have found anything.
    /// </summary>
    public Kept AsWrite() => Counted.Kind == OperationKind.Cas && !OnlyReads
        ? this with { Counted = Counted with { Kind = OperationKind.Put, Expect = null, Swapped = false } }
        : this;
}
