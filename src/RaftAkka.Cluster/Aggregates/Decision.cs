using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>What the handler of a command without an answer returns: changes, or a refusal.</summary>
public abstract class Decision
{
    private protected Decision(Step? last) => Last = last;

    internal Step? Last { get; }
}

/// <summary>The decision to decline a command. It changes nothing, and throws at the caller.</summary>
public sealed class Refusal : Decision
{
    internal Refusal(RefuseStep step)
        : base(step)
    {
    }
}

/// <summary>What the handler of a command returns: an answer with any changes, or a refusal.</summary>
/// <typeparam name="TAnswer">The type of the answer.</typeparam>
public sealed class Decision<TAnswer>
{
    internal Decision(Step? last) => Last = last;

    internal Step? Last { get; }

    /// <summary>Lets a handler return a refusal in place of any answer.</summary>
    [SuppressMessage("Usage", "CA2225", Justification = "A handler only returns the refusal.")]
    [return: NotNullIfNotNull(nameof(refusal))]
    public static implicit operator Decision<TAnswer>?(Refusal? refusal) =>
        refusal is null ? null : new(refusal.Last);
}
