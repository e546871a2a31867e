using System.Collections;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Runs each lazy sequence of a message once, although the message is encoded and compared. A result such as
/// <c>ids.Where(State.Remove)</c> has other items the second time.
/// An instance stands for the message that its thread is encoding.
/// </summary>
internal sealed class LazySequences : IDisposable
{
    [ThreadStatic]
    private static LazySequences? _current;

    private readonly LazySequences? _outer = _current;
    private Dictionary<object, object>? _items;

    public LazySequences() => _current = _outer ?? this;

    public void Dispose() => _current = _outer;

    /// <summary>The items that a sequence had at its first use in this message.</summary>
    public static IEnumerable<T> Once<T>(IEnumerable<T> sequence)
    {
        if (_current is null || sequence is IReadOnlyCollection<T> and not IEnumerator) return sequence;

        var items = _current._items ??= new(Types.ByReference);
        return items.GetValueOrDefault(sequence) as IEnumerable<T>
            ?? (IEnumerable<T>)(items[sequence] = sequence.ToList());
    }
}
