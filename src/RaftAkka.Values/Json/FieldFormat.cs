using System.Text;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// The format for values that plain JSON would change. It is <c>#2</c>, which no JSON reader
/// accepts, and then a value and its <see cref="Trailer"/>:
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
    /// Whether an enum has the names of plain JSON, and not those of the source code. Only then can the
    /// earlier version of an application read a value that was renamed with an attribute.
    /// </summary>
    public static bool HasJsonNames(Shape shape, ValueRole role) =>
        role == ValueRole.Message && shape.Scalar?.EnumText is { HasJsonNames: true };

    /// <summary>Whether a JSON string can hold the text, which has no half of a surrogate pair.</summary>
    public static bool IsUnicode(string text) => !text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF')
        || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text;

    /// <summary>How deep JSON may nest. A message must fit the stack of every thread.</summary>
    public static int DepthMax(ValueRole role) => role == ValueRole.State ? 200_000 : 256;
}
