namespace RaftAkka.Protocol;

/// <summary>
/// Checks conditions that must hold regardless of the network and the disks. Always active. A violation stops
/// the node.
/// </summary>
internal static class Invariant
{
    /// <summary>Checks an invariant.</summary>
    /// <param name="condition">The condition that must hold.</param>
    /// <param name="because">The invariant, for the message.</param>
    /// <exception cref="InvariantBrokenException">The condition is false.</exception>
    public static void Holds(bool condition, string because)
    {
        if (!condition) throw new InvariantBrokenException(because);
    }
}

/// <summary>An invariant was violated because of a bug or damaged memory. The node stops.</summary>
/// <param name="because">The violated invariant.</param>
public sealed class InvariantBrokenException(string because) : Exception($"A broken invariant: {because}.");
