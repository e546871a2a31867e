using System.Reflection;
using RaftAkka.Protocol;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// The mutable objects from which the views in a state, such as LINQ queries, compute their items. A view
/// comes back as a list. That is exact only if no command can change these objects.
/// </summary>
internal sealed class ViewSources
{
    private readonly HashSet<object> _sources = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Type, bool> _isImmutable = [];

    public bool Contains(object value) => _sources.Contains(value);

    /// <summary>Adds the sources of a view.</summary>
    /// <returns>False if one of them is in the state or is the state machine.</returns>
    public bool TryAdd(object view, Func<object, bool> isInState)
    {
        for (var open = new Stack<object?>(PartsOf(view)); open.TryPop(out var next);)
        {
            if (next is null or MemberInfo || next == view || IsImmutable(next.GetType())) continue;
            if (next is IStateMachine || isInState(next)) return false;
            if (!_sources.Add(next)) continue;

            foreach (var part in PartsOf(next)) open.Push(part);
        }

        return true;
    }

    private IEnumerable<object?> PartsOf(object value) => value switch
    {
        Delegate code => code.GetInvocationList().Select(one => one.Target),
        Array array => IsImmutable(array.GetType().GetElementType()!) ? [] : array.Cast<object?>(),
        _ => Immutability.FieldsOf(value.GetType()).Where(field => !field.FieldType.IsPointer)
            .Select(field => field.GetValue(value)),
    };

    private bool IsImmutable(Type type) => _isImmutable.TryGetValue(type, out var known)
        ? known
        : _isImmutable[type] = Immutability.IsImmutable(type);
}
