using System.Collections;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Runs each lazy sequence of a message once, although the message is encoded and compared. A result such as
/// <c>ids.Where(State.Remove)</c> has other items the second time.
/// </summary>
internal static class LazySequences
{
    [ThreadStatic]
    private static Dictionary<object, object>? _items;

    [ThreadStatic]
    private static int _messages;

    /// <summary>Call before a message is encoded on this thread.</summary>
    public static void Begin() => _messages++;

    public static void End()
    {
        if (--_messages == 0) _items = null;
    }

    /// <summary>The items that a sequence had at its first use in this message.</summary>
    public static IEnumerable<T> Once<T>(IEnumerable<T> sequence)
    {
        if (_messages == 0 || sequence is IReadOnlyCollection<T> and not IEnumerator) return sequence;

        _items ??= new(ReferenceEqualityComparer.Instance);
        return _items.GetValueOrDefault(sequence) as IEnumerable<T>
            ?? (IEnumerable<T>)(_items[sequence] = sequence.ToList());
    }
}
