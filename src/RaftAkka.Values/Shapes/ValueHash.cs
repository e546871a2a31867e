using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Computes a hash that is the same in every process. It does not depend on the order of sets and
/// dictionaries, on which objects are shared, or on caches that getters fill. It is not cryptographic.
/// </summary>
internal sealed class ValueHash(Dictionary<object, ulong>? labels)
{
    // Increment this whenever the hash changes, or servers on different releases report each other as
    // diverged.
    public const int Version = 1;

    private static readonly ValueHash Shallow = new(labels: null);

    // An object that may be in a cycle is represented by its label: a hash that omits other such objects.
    private readonly Dictionary<object, ulong>? _labels = labels;
    private readonly Queue<(object Value, Shape Shape)> _open = new();

    public static ulong Of(object value, Shape shape)
    {
        var walk = new ValueHash(new(ReferenceEqualityComparer.Instance));
        var (sum, seen) = (walk.Hash(value, shape, opens: false), new HashSet<ulong>());
        while (walk._open.TryDequeue(out var next))
        {
            var hash = walk.HashParts(next.Value, next.Shape, opens: false);
            if (seen.Add(hash)) sum += hash;
        }

        return sum;
    }

    /// <summary>
    /// A fingerprint of a state's types. Hashes are comparable only if the fingerprints match.
    /// </summary>
    public static string FormatOf(Shape root)
    {
        var sum = 0UL;
        foreach (var shape in root.Parts.Append(root))
        {
            var names = shape.Members
                .Select(one => $"{one.StoredName} {one.Type.Display()} {!one.IsCache}")
                .Concat(shape.Scalar?.EnumText?.Definitions
                    ?? (shape.Type.IsEnum ? Enum.GetNames(shape.Type) : []));

            // Include the values of static instances: only their names are stored, so the program defines
            // them.
            foreach (var (_, constant) in shape.Statics.Constants)
                if (constant?.GetType() == shape.Type) sum += Of(constant, shape);

            // A new build of a converter may write other JSON for the same value.
            var converter = shape.Converter?.Converter.GetType().Module.ModuleVersionId;
            sum += Text($"{shape.Type.Display()} {converter} {string.Join(',', names)}");
        }

        return $"typed/{Version}/{sum:x16}";
    }

    /// <summary>The key member of a <c>KeyValuePair</c>; null for other types, or a non-scalar key.</summary>
    public static Slot? ScalarKeyOf(Shape pair) => pair.Type.IsMadeFrom(typeof(KeyValuePair<,>))
        ? Array.Find(pair.Members, one => one is { Name: "key", Shape.Kind: ShapeKind.Scalar })
        : null;

    /// <summary>Hashes a value without following its cycles. This orders the items of a set.</summary>
    public static ulong Near(object? value, Shape shape) => Shallow.Hash(value, shape, opens: true);

    // With 'opens', the shallow hash looks into the first object on each path that may be in a cycle.
    private ulong Hash(object? value, Shape declared, bool opens)
    {
        if (declared.Normalize(value) is null) return 0;

        var isDeclared = declared.IsCollectionInterface || declared.Kind == ShapeKind.Opaque;
        var shape = isDeclared ? declared : declared.Of(value!);
        if (shape.Kind != ShapeKind.Composite) return HashLeaf(value!, shape);

        var type = shape == declared ? 1 : Text(shape.Type.Name);
        if (!shape.IsRecursive) return Mix(type, HashParts(value!, shape, opens));
        if (_labels is null) return opens ? Mix(type, HashParts(value!, shape, opens: false)) : type;
        if (!_labels.TryGetValue(value!, out var label))
        {
            _labels[value!] = label = Shallow.HashParts(value!, shape, opens: false);
            _open.Enqueue((value!, shape));
        }

        return Mix(type, label);
    }

    private ulong HashParts(object value, Shape shape, bool opens)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (_labels is not null) (value as IJsonOnSerializing)?.OnSerializing();

        var hash = 1UL;
        foreach (var member in shape.Members)
            if (!member.IsCache) hash = Mix(hash, Hash(member.GetFilled(value), member.Shape, opens));
        if (shape.Container is not { IsOrdered: var isOrdered }) return hash;

        foreach (var item in shape.ItemsOf(value))
        {
            var next = Hash(item, shape.Item, opens);
            hash = isOrdered ? Mix(hash, next) : hash + Mix(1, next);
        }

        return hash;
    }

    private static ulong HashLeaf(object value, Shape shape) => value switch
    {
        _ when shape.Converter is { } own => Tokens(JsonSerializer.SerializeToUtf8Bytes(value, own)),
        _ when shape.Scalar is null => 1,
        int number => Mix(1, (ulong)number),
        long number => Mix(1, (ulong)number),
        decimal number when shape.Catalog.IsForeign => Mix(1, (ulong)number.GetHashCode()),
        DateTimeOffset time =>
            Mix(shape.Catalog.IsForeign ? 0 : (ulong)time.Offset.Ticks, (ulong)time.UtcTicks),

        // Hash a local time as UTC, because each server represents the same instant in its own time zone.
        DateTime time =>
            Mix(1, (ulong)(time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time).Ticks),
        JsonNode json => Tokens(Encoding.UTF8.GetBytes(json.ToJsonString())),
        _ => Text(shape.Scalar.Format(value)),
    };

    // A converter may write a set in any order, so each token is hashed with its property name, but without
    // its position.
    private static ulong Tokens(byte[] json)
    {
        var (sum, name) = (0UL, 0UL);
        for (var reader = new Utf8JsonReader(json, new() { MaxDepth = int.MaxValue }); reader.Read();)
        {
            var hash = name;
            foreach (var one in reader.ValueSpan) hash = Mix(hash, one);
            name = reader.TokenType == JsonTokenType.PropertyName ? hash : 0;
            sum += hash;
        }

        return sum;
    }

    public static ulong Text(string text)
    {
        var hash = 1UL;
        foreach (var one in text) hash = Mix(hash, one);
        return hash;
    }

    // The finalizer of SplitMix64.
    public static ulong Mix(ulong hash, ulong next)
    {
        var mixed = ((hash + 1) * 0x9E3779B97F4A7C15) + next;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
