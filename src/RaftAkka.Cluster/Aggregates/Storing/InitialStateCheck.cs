using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Notices when the application's code changes an object that all initial states share, such as a static one.
/// No id gets the sample that this watches, so nothing else can change it. Thread-safe.
/// </summary>
/// <remarks>A copy for each id would break an aggregate that compares its state with a static one.</remarks>
internal sealed class InitialStateCheck(AggregateType type, TypedValueSerializer serializer)
{
    private readonly ulong? _hash = HashOf(type, serializer);

    private readonly InitialState? _sample =
        Immutability.IsImmutable(type.SampleState.GetType()) ? null : InitialState.Use(type.SampleState);

    /// <summary>Hashes what a snapshot of the initial state would store.</summary>
    /// <returns>Null if that fails: a converter may refuse a value that is still empty.</returns>
    public static ulong? HashOf(AggregateType type, TypedValueSerializer serializer)
    {
        try
        {
            return ValueHash.Of(type.SampleState, serializer.ShapeOf(type.SampleState));
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            return null;
        }
    }

    /// <summary>Call it after the application's code has had a state.</summary>
    /// <exception cref="InvalidOperationException">Another id's data may be in the state.</exception>
    public void RequireUnchanged()
    {
        // The hash leaves out the private caches of a library's type that has a converter.
        if (_sample is not null && _hash is not null && HashOf(type, serializer) != _hash
            && _sample.FindChange() is { } member)
            throw new InvalidOperationException(
                $"The ids of {type.Class.Display()} share their initial state, and {member} has changed in "
                + "it. Create the initial state in the constructor, and let Apply return a new state.");
    }
}
