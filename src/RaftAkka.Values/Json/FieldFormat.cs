using System.Text;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// The format for values that do not round-trip through plain JSON. It consists of the prefix <c>#2</c>,
/// which no JSON reader accepts, a value, and the value's <see cref="Trailer"/>:
/// <code>
/// value   null | text | {"$ref":id} | {header, content}
/// text    the scalar as a string, or its UTF-16 code units as numbers if they are no valid Unicode
/// header  "$type":name, "$id":id, "$static?":name, "$case?":name, "$comparer":name, "$lengths":[n];
///         each optional, in order
/// content "$static":name | "$value":text | "$json":a converter's JSON | members, "$items":[value]
///         | "$converted":a listed converter's JSON
/// member  "Name":value, or "Name?":value if it is the default or ignorable: a reader without it skips it
/// </code>
/// Only messages have "$converted", and "$case?", which release 0.5.0 skips as an unused member.
/// </summary>
internal static class FieldFormat
{
    public const string Reference = "$ref";
    public const string Type = "$type";
    public const string Id = "$id";
    public const string Comparer = "$comparer";
    public const string Lengths = "$lengths";
    public const string Constant = "$static";
    public const string Instance = "$static?";
    public const string Case = "$case?";
    public const string Converted = "$converted";
    public const string Value = "$value";
    public const string Json = "$json";
    public const string Items = "$items";
    public const string Values = "$values";
    public const char Unused = '?';

    public static ReadOnlySpan<byte> Mark => "#2"u8;

    /// <summary>
    /// Whether an enum is written with its JSON names instead of its source names. An earlier version of the
    /// application needs the JSON name to read a member that was renamed and keeps its old name in an
    /// attribute.
    /// </summary>
    public static bool HasJsonNames(Shape shape, ValueRole role) =>
        role == ValueRole.Message && shape.Scalar?.EnumText is { HasJsonNames: true };

    /// <summary>Whether a JSON string can hold the text, that is, whether it has no lone surrogate.</summary>
    public static bool IsUnicode(string text) => !text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF')
        || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text;

    /// <summary>
    /// How deep JSON may nest. Messages have a low limit, so that any thread's stack suffices.
    /// </summary>
    public static int DepthMax(ValueRole role) => role == ValueRole.State ? 200_000 : 256;
}
