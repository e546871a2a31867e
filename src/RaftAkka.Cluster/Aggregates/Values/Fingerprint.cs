using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text.Json;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// A hash that distinguishes a retry from a different command with the same idempotency key. It covers the
/// stored names and the non-default values, so adding a member, or renaming one that keeps its stored name,
/// does not change it. The journal keeps fingerprints permanently, so the bytes are a stored format.
/// </summary>
/// <remarks>
/// The first hash covers neither the name of a static instance nor the order of an ordered dictionary. A
/// command with such a part has a second hash that covers it. Release 0.8.0 compares whole fingerprints, so
/// the second hash is appended to the request, and is stored in the <see cref="OutcomeTail"/>.
/// </remarks>
internal sealed class Fingerprint(TypedValueSerializer serializer, bool isSecond)
{
    private const int Bytes = 16;
    private const int DepthMax = 256;

    private static readonly Type[] Unordered =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly ConcurrentDictionary<Slot, bool> IsExempt = new();

    private bool _needsSecond;

    /// <exception cref="SerializationException">The command has a cycle.</exception>
    public static byte[] Of(object command, TypedValueSerializer serializer)
    {
        var first = new Fingerprint(serializer, isSecond: false);
        var hash = first.HashOf(command);
        return first._needsSecond
            ? [.. hash, .. new Fingerprint(serializer, isSecond: true).HashOf(command)]
            : hash;
    }

    /// <summary>Empty for a command without a key.</summary>
    public static ReadOnlyMemory<byte> FirstHash(byte[] fingerprint) =>
        fingerprint.AsMemory(0, Math.Min(Bytes, fingerprint.Length));

    /// <summary>Empty for most commands.</summary>
    public static ReadOnlySpan<byte> SecondHash(byte[] fingerprint) =>
        fingerprint.AsSpan(Math.Min(Bytes, fingerprint.Length));

    /// <summary>The second hash is only compared if both fingerprints have one.</summary>
    public static bool Match(byte[] one, byte[] other) => one.Length == other.Length
        ? one.SequenceEqual(other)
        : FirstHash(one).Span.SequenceEqual(FirstHash(other).Span);

    private static bool Covers(Slot member) => !member.IsCache
        && !IsExempt.GetOrAdd(member, static one => one.HasAttribute(typeof(MayDifferOnRetryAttribute)));

    // The order of a sorted collection follows from its items.
    private static bool HasChosenOrder(Shape shape) =>
        shape is { IsCollectionInterface: false, Container: { IsOrdered: true } container }
        && container.ComparerType?.IsMadeFrom(typeof(IComparer<>)) != true;

    private byte[] HashOf(object command)
    {
        using var fields = new Packer();
        WriteWithName(fields, command, depth: 0);
        return SHA256.HashData(fields.Written)[..Bytes];
    }

    private void WriteWithName(Packer fields, object value, int depth) =>
        Write(fields.Text(serializer.Manifest(value)), value, serializer.ShapeOf(value), depth);

    private void Write(Packer fields, object? value, Shape declared, int depth)
    {
        if (depth > DepthMax)
            throw new SerializationException(
                $"A command with a key has a cycle, or more than {DepthMax} levels. Refer to parts by ids.");

        value = declared.Normalize(value);
        fields.Number(value is null ? 0 : 1);
        if (value is null) return;

        if (declared.Type == typeof(object))
        {
            WriteWithName(fields, value, depth + 1);
            return;
        }

        var shape = declared.IsCollectionInterface ? declared : declared.Of(value);
        if (TextOf(value, shape) is { } text)
        {
            // Hash the UTF-16 bytes, because a string may contain a lone surrogate.
            fields.Bytes(MemoryMarshal.AsBytes(text.AsSpan()));
            return;
        }

        fields.Text(declared.NameOf(shape) ?? "");
        if (shape.Statics.ConstantName(value) is { } constant)
        {
            _needsSecond = true;
            if (isSecond) fields.Text(constant);
        }

        WriteMembers(fields, value, shape, depth);
        if (shape.Container is not null) WriteItems(fields, value, shape, depth);
    }

    // Null for a value with members or items.
    private static string? TextOf(object value, Shape shape) => value switch
    {
        _ when shape.Converter is not null || shape.HasListedWriter || shape.Kind == ShapeKind.Opaque =>
            JsonSerializer.Serialize(value, shape.WritingContract),
        Enum => JsonSerializer.Serialize(value, shape.LenientContract),

        // Hash as UTC, because each instance would format a local time in its own time zone.
        DateTime { Kind: DateTimeKind.Local } local => shape.Scalar!.Format(local.ToUniversalTime()),

        // Normalize offsets and trailing zeros: .NET treats such values as equal, and a caller's database may
        // return either form.
        DateTimeOffset time => shape.Scalar!.Format(time.ToUniversalTime()),
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        _ => shape.Scalar?.Format(value),
    };

    private void WriteMembers(Packer fields, object value, Shape shape, int depth)
    {
        foreach (var member in shape.Members.OrderBy(member => member.StoredName, StringComparer.Ordinal))
        {
            if (!Covers(member)) continue;

            var part = member.GetFilled(value);
            var isDefault = shape.Construction.IsDefault(member, part)
                || (part is 0m && shape.Construction.IsDefault(member, 0m));
            if (!isDefault)
                Write(fields.Number(1).Text(member.StoredName), part, member.Shape, depth + 1);
        }

        fields.Number(0);
    }

    private void WriteItems(Packer fields, object value, Shape shape, int depth)
    {
        var items = new List<byte[]>();
        using var one = new Packer();
        foreach (var item in shape.ItemsOf(value))
        {
            Write(one.Clear(), item, shape.Item, depth + 1);
            items.Add(one.ToArray());
        }

        // Sort the items of a set, whose order differs between processes. Check the runtime type, because an
        // interface may hold a set or a list.
        var isSetOrDictionary = value.GetType().ArgumentsAs(Unordered) is not null;
        _needsSecond |= isSetOrDictionary && HasChosenOrder(shape);
        if ((isSetOrDictionary && !(isSecond && HasChosenOrder(shape)))
            || shape is { IsCollectionInterface: false, Container.IsOrdered: false })
            items.Sort((left, right) => left.AsSpan().SequenceCompareTo(right));
        fields.Number(items.Count);
        foreach (var item in items) fields.Bytes(item);
    }
}
