using System.Runtime.CompilerServices;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>
/// Notices when entities share one initial state, such as a static one, and <c>Apply</c> changes it. A copy
/// for each entity would break those that compare their state with it.
/// </summary>
internal sealed class InitialState(object value)
{
    private static readonly ConditionalWeakTable<object, InitialState> ByValue = [];

    private readonly Shape _shape = JsonStateMachineCodec.Default.ShapeOf(value.GetType());
    private object? _original;
    private int _users;

    /// <summary>Call it for each new entity.</summary>
    public static InitialState Use(object value)
    {
        var initial = ByValue.GetValue(value, Remember);
        Interlocked.Increment(ref initial._users);
        return initial;
    }

    /// <summary>The value before its first event; null if it has no exact copy.</summary>
    public object? CopyOriginal() => _original is null ? null : StateCopy.Of(_original, _shape);

    /// <exception cref="InvalidOperationException">It is shared, and has changed.</exception>
    public void RequireUnchanged()
    {
        if (_users > 1 && FindChange() is { } member)
            throw new InvalidOperationException(
                $"Entities share their initial state, and {member} has changed in it. "
                + "Create the initial state in the entity's constructor.");
    }

    /// <summary>The path of a member that has changed since the first use; null if none is known.</summary>
    public string? FindChange() => _original is null
        ? null
        : ValueDiff.Between(_original, value, ShapeCatalog.Foreign.Of(_shape.Type))?.PathFrom(_shape.Type);

    // A static instance would be its own copy.
    private static InitialState Remember(object value)
    {
        var initial = new InitialState(value);
        initial._original = StateCopy.Of(Types.ShallowCopy(value), initial._shape);
        return initial;
    }
}
