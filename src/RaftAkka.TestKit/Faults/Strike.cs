using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>One thing that the nemesis may do to a world.</summary>
/// <param name="Name">What the summary calls it.</param>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Hit">Injects the fault. Returns the action that ends it, or null if nothing happened.</param>
internal sealed record Strike(string Name, FaultKinds Kind, Func<Nemesis, World, Action?> Hit)
{
    public static readonly Action NothingToUndo = () => { };

    /// <summary>How long it lasts, with nothing else happening meanwhile; null for a time that the dice choose.</summary>
    public TimeSpan? Alone { get; init; }
}
