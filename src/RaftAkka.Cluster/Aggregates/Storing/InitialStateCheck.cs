using System.Runtime.CompilerServices;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Detects when the application's code mutates an object that all initial states share, such as a static one.
/// It watches a sample state that no id uses, so nothing else can change the sample. Thread-safe.
/// </summary>
/// <remarks>
/// Copying the initial state for each id instead would break an aggregate that compares its state with a
/// static instance.
/// </remarks>
internal sealed class InitialStateCheck(
    AggregateType type, TypedValueSerializer serializer, Warnings warnings)
{
    // Static, because two classes may share a static state, and the second class must compare with the copy
    // that the first one made.
    private static readonly ConditionalWeakTable<object, object?> Originals = [];

    private readonly ulong? _hash = HashOf(type, serializer);

    // Null if the sample cannot change, or has no exact copy.
    private readonly object? _original = Immutability.IsImmutable(type.SampleState.GetType())
        ? null
        : Originals.GetValue(type.SampleState, CopyOf);

    private volatile bool _hasVaried;

    /// <summary>
    /// Whether a load started from an initial state other than the one hashed into the code id, such as after
    /// a setting was reloaded. The snapshots of this process then have no code hash.
    /// </summary>
    public bool HasVaried => _hasVaried;

    /// <summary>Hashes what a snapshot of the initial state would store.</summary>
    /// <returns>Null if that fails: a converter may refuse a value that is still empty.</returns>
    public static ulong? HashOf(AggregateType type, TypedValueSerializer serializer) =>
        HashOf(type.SampleState, serializer);

    /// <summary>Call it with each new initial state that a load uses.</summary>
    public void Compare(object initial)
    {
        if (_hasVaried || ReferenceEquals(initial, type.SampleState) || HashOf(initial, serializer) == _hash)
            return;

        _hasVaried = true;
        warnings.Add(
            LogId.AggregateSnapshotProblem,
            $"The initial state of {type.Class.Display()} differs from the one at this instance's start. "
            + "Aggregates in memory and earlier snapshots still rest on that one. Restart the instance, so "
            + "that all use the same. Keep a value that may change in an event.");
    }

    /// <summary>Call it after passing a state to the application's code.</summary>
    /// <exception cref="InvalidOperationException">Another id's data may be in the state.</exception>
    public void RequireUnchanged()
    {
        // The hash leaves out the private caches of a library's type that has a converter.
        if (_original is not null && _hash is not null && HashOf(type, serializer) != _hash
            && FindChange(_original, type.SampleState) is { } member)
            throw new InvalidOperationException(
                $"The ids of {type.Class.Display()} share their initial state, and {member} has changed in "
                + "it. Create the initial state in the constructor, and let Apply return a new state.");
    }

    // Start from a shallow copy, because copying a static instance would return that same instance.
    private static object? CopyOf(object state) =>
        StateCopy.Of(Types.ShallowCopy(state), JsonStateMachineCodec.Default.ShapeOf(state.GetType()));

    private static string? FindChange(object original, object state) =>
        ValueDiff.Between(original, state, ShapeCatalog.Foreign.Of(state.GetType()))
            ?.PathFrom(state.GetType());

    private static ulong? HashOf(object state, TypedValueSerializer serializer)
    {
        try
        {
            return ValueHash.Of(state, serializer.ShapeOf(state));
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            return null;
        }
    }
}
