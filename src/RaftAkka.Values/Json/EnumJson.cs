using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Remembers what System.Text.Json makes of the values of one enum, because each call of it costs as much as
/// a whole small event. Thread-safe.
/// </summary>
internal sealed class EnumJson
{
    // The bytes may have any number of texts, such as numbers and combinations of flags.
    private const int CountMax = 256;

    private static readonly ConditionalWeakTable<Shape, EnumJson> All = [];

    public Cache<string, object> Values { get; } = new();

    public Cache<string, object> Keys { get; } = new();

    public Cache<object, string> KeyTexts { get; } = new();

    /// <returns>Null if the shape is no enum's.</returns>
    public static EnumJson? Of(Shape shape) =>
        shape.Scalar?.EnumText is null ? null : All.GetValue(shape, static _ => new());

    internal sealed class Cache<TFrom, TTo>
        where TFrom : notnull
        where TTo : class
    {
        private readonly ConcurrentDictionary<TFrom, TTo> _known = new();
        private int _count;

        public TTo? Find(TFrom from) => _known.GetValueOrDefault(from);

        public TTo Add(TFrom from, TTo to)
        {
            if (_count < CountMax && _known.TryAdd(from, to)) Interlocked.Increment(ref _count);
            return to;
        }
    }
}
