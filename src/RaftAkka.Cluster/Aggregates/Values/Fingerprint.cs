using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text.Json;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// Tells a retry from another command with the same key. It covers the stored names and the values other than
/// defaults, so it survives a new member, and a rename that keeps its stored name. The journal keeps
/// fingerprints for good, so these bytes are a format.
/// </summary>
internal sealed class Fingerprint(TypedValueSerializer serializer)
{
    private const int Bytes = 16;
    private const int DepthMax = 256;

    private static readonly Type[] Unordered =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly ConcurrentDictionary<Slot, bool> IsExempt = new();

    /// <exception cref="SerializationException">The command has a cycle.</exception>
    public static byte[] Of(object command, TypedValueSerializer serializer)
    {
        using var fields = new Packer();
        new Fingerprint(serializer).WriteWithName(fields, command, depth: 0);
        return SHA256.HashData(fields.Written)[..Bytes];
    }

    /// <summary>What a value adds to the fingerprint of a command that has it in such a member.</summary>
    public static byte[] OfPart(object? value, Shape declared, TypedValueSerializer serializer)
    {
        using var fields = new Packer();
        new Fingerprint(serializer).Write(fields, value, declared, depth: 0);
        return fields.ToArray();
    }

    public static bool Covers(Slot member) => !member.IsCache && !IsExempt.GetOrAdd(member, HasAttribute);

    /// <summary>Whether the order of the items in such a collection is left out.</summary>
    public static bool IsSetOrDictionary(Type collection) => collection.ArgumentsAs(Unordered) is not null;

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
            // In UTF-16, because a text may have half of a surrogate pair.
            fields.Bytes(MemoryMarshal.AsBytes(text.AsSpan()));
            return;
        }

        fields.Text(declared.NameOf(shape) ?? "");
        WriteMembers(fields, value, shape, depth);
        if (shape.Container is not null) WriteItems(fields, value, shape, depth);
    }

    // Null for a value with members or items.
    private static string? TextOf(object value, Shape shape) => value switch
    {
        _ when shape.Converter is not null || shape.HasListedWriter || shape.Kind == ShapeKind.Opaque =>
            JsonSerializer.Serialize(value, shape.WritingContract),
        Enum => JsonSerializer.Serialize(value, shape.LenientContract),

        // Each instance shows a local time in its own zone.
        DateTime { Kind: DateTimeKind.Local } local => shape.Scalar!.Format(local.ToUniversalTime()),

        // These are equal in .NET, and a caller's database may give back either form.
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

        // The order of a set differs between processes. An interface may hold one, or a list.
        if (IsSetOrDictionary(value.GetType())
            || shape is { IsCollectionInterface: false, Container.IsOrdered: false })
            items.Sort((left, right) => left.AsSpan().SequenceCompareTo(right));
        fields.Number(items.Count);
        foreach (var item in items) fields.Bytes(item);
    }

    private static bool HasAttribute(Slot member)
    {
        ICustomAttributeProvider?[] places =
        [
            member.Field, member.Json?.AttributeProvider,
            member.Field?.DeclaringType!.GetProperty(member.Name, Types.Own),
        ];
        return places.Any(place => place?.IsDefined(typeof(MayDifferOnRetryAttribute), true) == true);
    }
}
