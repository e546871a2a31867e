using System.Collections;
using System.Runtime.CompilerServices;

namespace RaftAkka.Cluster.Capturing;

/// <summary>What has happened to an object. A whole has the changes of all its parts.</summary>
[Flags]
internal enum ObjectChange
{
    None = 0,

    /// <summary>Nothing that can be seen, but a part of the object is hidden.</summary>
    Unknown = 1,

    /// <summary>Empty members have got values, or collections further items. Nothing is lost.</summary>
    Filled = 2,

    /// <summary>A value was replaced or removed.</summary>
    Overwritten = 4,
}

/// <summary>
/// What an object and its parts hold at one moment. Serialized bytes cannot show whether an object has
/// changed, because an event adapter may add the time, and a serializer may encrypt.
/// </summary>
internal abstract class ObjectState(object? value)
{
    private const int DepthMax = 32;

    private static readonly EqualityComparer<object?> Sameness = EqualityComparer<object?>.Create(
        (one, other) => one is ValueType or string ? one.Equals(other) : ReferenceEquals(one, other),
        one => one is ValueType or string ? one.GetHashCode() : RuntimeHelpers.GetHashCode(one));

    /// <summary>The object itself, which may have changed since.</summary>
    public object? Value => value;

    /// <param name="value">The object.</param>
    /// <param name="partsMax">Parts beyond this number count as hidden.</param>
    /// <param name="runsQueries">Whether to run LINQ queries, whose items are otherwise hidden.</param>
    public static ObjectState Of(object value, int partsMax, bool runsQueries = false) =>
        new Reader(partsMax) { RunsQueries = runsQueries }.Read(value, depth: 0);

    /// <summary>The states of its fields or items; null if it shows none.</summary>
    public virtual IReadOnlyList<ObjectState>? Parts => null;

    /// <summary>The same as <see cref="Value"/>, but an array of bytes has those of that moment.</summary>
    public virtual object? EarlierValue => value;

    public ObjectChange FindChange() => CompareWith(value);

    /// <summary>The states of the objects that can change, among this one and its parts.</summary>
    public virtual IEnumerable<ObjectState> Objects() => [];

    public abstract ObjectChange CompareWith(object? now);

    public bool IsStill(object? now) => Sameness.Equals(value, now);

    private sealed class Plain(object? value) : ObjectState(value)
    {
        private bool IsEmpty => Value is null or ""
            || (Value is ValueType && Value.Equals(RuntimeHelpers.GetUninitializedObject(Value.GetType())));

        public override ObjectChange CompareWith(object? now) =>
            IsStill(now) ? ObjectChange.None : IsEmpty ? ObjectChange.Filled : ObjectChange.Overwritten;
    }

    private sealed class Hidden(object value) : ObjectState(value)
    {
        public override ObjectChange CompareWith(object? now) =>
            IsStill(now) ? ObjectChange.Unknown : ObjectChange.Overwritten;
    }

    private sealed class Buffer(byte[] value) : ObjectState(value)
    {
        private readonly byte[] _bytes = [.. value];

        public override object EarlierValue => _bytes;

        public override IEnumerable<ObjectState> Objects() => [this];

        public override ObjectChange CompareWith(object? now)
        {
            if (now is not byte[] bytes || bytes.Length < _bytes.Length) return ObjectChange.Overwritten;
            if (bytes.AsSpan().SequenceEqual(_bytes)) return ObjectChange.None;

            return _bytes.Zip(bytes).All(pair => pair.First == 0 || pair.First == pair.Second)
                ? ObjectChange.Filled
                : ObjectChange.Overwritten;
        }
    }

    private sealed class Composite(object value, ObjectState[] parts) : ObjectState(value)
    {
        public override IReadOnlyList<ObjectState> Parts => parts;

        public override IEnumerable<ObjectState> Objects()
        {
            var inner = parts.SelectMany(part => part.Objects());
            return Value is ValueType ? inner : inner.Prepend(this);
        }

        public override ObjectChange CompareWith(object? now)
        {
            if (parts is [] && !IsStill(now)) return ObjectChange.Filled;
            if (now is null || !ObjectParts.AreAlike(Value!, now)
                || ObjectParts.Of(now, int.MaxValue - 1) is not { } current || current.Length < parts.Length)
                return ObjectChange.Overwritten;

            var ofParts = Combined(parts.Zip(current, (part, itsValue) => part.CompareWith(itsValue)));
            if (current.Length == parts.Length)
                return ObjectParts.MayHoldMore(now) ? ofParts | ObjectChange.Unknown : ofParts;

            // A set or a dictionary may put a new item anywhere, and so move the others.
            if (ofParts.HasFlag(ObjectChange.Overwritten) && HasAllParts(current))
                ofParts = Combined(parts.Select(part => part.FindChange()));
            return ofParts | ObjectChange.Filled;
        }

        private static ObjectChange Combined(IEnumerable<ObjectChange> changes) =>
            changes.Aggregate(ObjectChange.None, (all, one) => all | one);

        private bool HasAllParts(object?[] current)
        {
            var items = current.ToLookup(item => item, Sameness);
            return parts.GroupBy(part => part.Value, Sameness)
                .All(same => items[same.Key].Count() >= same.Count());
        }
    }

    private sealed class Query(object value, Composite items) : ObjectState(value)
    {
        public override IReadOnlyList<ObjectState> Parts => items.Parts;

        public override ObjectChange CompareWith(object? now)
        {
            var present = now is IEnumerable all ? ObjectParts.ItemsOf(all, int.MaxValue) : null;
            var change = items.CompareWith(present);

            // A query that numbers its items gives 1 for 0 in this second run, and its first run must count.
            var hasOtherItems = change.HasFlag(ObjectChange.Filled) && present?.Length == Parts.Count;
            return hasOtherItems ? ObjectChange.Overwritten : change;
        }
    }

    private sealed class Reader(int partsMax)
    {
        private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
        private int _partsLeft = partsMax;

        public bool RunsQueries { get; init; }

        public ObjectState Read(object? value, int depth)
        {
            if (ObjectParts.IsPlain(value)) return new Plain(value);

            // An object that is reached again has its state already, and may be part of a cycle. But all
            // empty arrays of a type are one object, and each may be replaced.
            if (value is not (ValueType or ICollection { Count: 0 }) && !_seen.Add(value))
                return new Plain(value);

            if (value is byte[] bytes && bytes.Length <= _partsLeft)
            {
                _partsLeft -= bytes.Length;
                return new Buffer(bytes);
            }

            if (RunsQueries && ObjectParts.IsQuery(value))
                return Read(ObjectParts.ItemsOf((IEnumerable)value, _partsLeft + 1), depth) is Composite items
                    ? new Query(value, items)
                    : new Hidden(value);

            if (depth == DepthMax || ObjectParts.Of(value, _partsLeft) is not { } parts)
                return new Hidden(value);

            _partsLeft -= parts.Length;
            return new Composite(value, Array.ConvertAll(parts, part => Read(part, depth + 1)));
        }
    }
}
