using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// The stored text of an enum's values. A later version of the application may redefine a combination such
/// as <c>All</c>, or an alias such as <c>Default</c>. So flags are stored by the names of their single bits,
/// and a value with several names by the first one.
/// </summary>
/// <remarks>
/// The names of single bits cannot express zero, or an unnamed bit. Such flags are stored by their usual
/// names, followed by their number in binary, with a space for 0 and a tab for 1. Earlier releases skip this
/// white space. <c>None</c> needs no number, because .NET reserves that name for zero.
/// </remarks>
internal sealed class EnumText
{
    private const char Zero = ' ';
    private const char One = '\t';

    private readonly Type _type;
    private readonly bool _isFlags;
    private readonly ulong _allBits;
    private readonly Dictionary<ulong, FieldInfo[]> _fields;

    public EnumText(Type type)
    {
        _type = type;
        _isFlags = type.IsDefined(typeof(FlagsAttribute));
        _allBits = ulong.MaxValue >> (64 - (8 * RuntimeHelpers.SizeOf(type.TypeHandle)));
        _fields = type.GetFields(BindingFlags.Public | BindingFlags.Static)
            .OrderBy(one => one.MetadataToken)
            .GroupBy(one => BitsOf(one.GetValue(null)!))
            .ToDictionary(aliases => aliases.Key, aliases => aliases.ToArray());
        HasJsonNames = _fields.Values.SelectMany(aliases => aliases).Any(one => JsonNameOf(one) != one.Name);
    }

    /// <summary>Whether an attribute gives a value another name in JSON.</summary>
    public bool HasJsonNames { get; }

    /// <summary>Whether all JSON names are distinct for a case-insensitive reader.</summary>
    public bool HasDistinctNames => _fields.Values.SelectMany(aliases => aliases)
        .CountBy(JsonNameOf, StringComparer.OrdinalIgnoreCase).All(name => name.Value == 1);

    /// <summary>The enum's names. A name that is stored differently appears as <c>name=stored</c>.</summary>
    public IEnumerable<string> Definitions => Enum.GetNames(_type).Select(name =>
        ForFields(Enum.Parse(_type, name)).TrimEnd() is var stored && stored == name
            ? name
            : $"{name}={stored}");

    public bool IsFlags => _isFlags;

    /// <summary>The names in JSON, with their numbers. Of several aliases, the stored one is first.</summary>
    public IEnumerable<(string Name, decimal Number)> Numbers => _fields.Values.SelectMany(aliases => aliases)
        .Select(at => (JsonNameOf(at), Convert.ToDecimal(at.GetValue(null), CultureInfo.InvariantCulture)));

    /// <summary>A value's name in JSON, or the sorted names of its flags.</summary>
    public string NamesOf(object value) => string.Join(
        ", ",
        (_isFlags && BitsOf(value) != 0 ? SingleBitsOf(BitsOf(value)) : [BitsOf(value)])
            .Select(bits => _fields.TryGetValue(bits, out var aliases)
                ? JsonNameOf(aliases[0])
                : Usual(Enum.ToObject(_type, bits)))
            .Order(StringComparer.Ordinal));

    /// <summary>The result of <c>ToString</c>, but with a culture-invariant minus sign.</summary>
    public static string Usual(object value) =>
        value.ToString() is [.., >= '0' and <= '9'] && !Enum.IsDefined(value.GetType(), value)
            ? Convert.ToDecimal(value, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture)
            : value.ToString()!;

    /// <summary>
    /// Whether a value is stored as its usual text: the enum is not flags, and it has no alias.
    /// </summary>
    public bool IsUsual(object value) => !_isFlags && _fields.GetValueOrDefault(BitsOf(value)) is null or [_];

    /// <summary>The text in the field format, which has the names of the source code.</summary>
    public string ForFields(object value) => Format(value, Usual, first => first.Name);

    /// <summary>The text in plain JSON.</summary>
    /// <param name="value">The value.</param>
    /// <param name="usual">The text that System.Text.Json writes for a value.</param>
    public string ForJson(object value, Func<object, string> usual) => Format(value, usual, JsonNameOf);

    /// <summary>
    /// Throws if the stored flag names now mean another number than the one stored with them.
    /// </summary>
    public void Check(string text, object value, ReadRules rules)
    {
        var names = text.AsSpan().TrimEnd();
        if (!_isFlags || names.Length == text.Length) return;

        // In data from release 0.3.0, trailing spaces may be mere padding. A nonzero number starts with a
        // tab.
        if (rules == ReadRules.Release030 && text[names.Length] != One) return;

        var stored = 0UL;
        foreach (var digit in text.AsSpan(names.Length)) stored = (stored << 1) | (digit == One ? 1UL : 0);
        if (stored != BitsOf(value))
        {
            throw new JsonException(
                $"The stored {_type.Display()} '{names}' had the bits 0x{stored:X}, but has "
                + $"0x{BitsOf(value):X} now. Keep its number, and give the new one another name.");
        }
    }

    private string Format(object value, Func<object, string> usual, Func<FieldInfo, string> nameOfFirst)
    {
        var bits = BitsOf(value);
        if (!_isFlags) return NameOf(bits);

        var singles = SingleBitsOf(bits);
        if (bits != 0 && singles.TrueForAll(_fields.ContainsKey))
            return string.Join(", ", singles.Select(NameOf));

        var text = NameOf(bits);
        var isNumber = !_fields.ContainsKey(bits) && text is ['-' or (>= '0' and <= '9'), ..];
        var isNone = bits == 0 && _fields.GetValueOrDefault(bits) is [{ Name: "None" }, ..];
        return isNumber || isNone ? text : text + $"{bits:B}".Replace('0', Zero).Replace('1', One);

        // Use the first alias, because .NET does not specify which of several names it returns.
        string NameOf(ulong number) => _fields.GetValueOrDefault(number) is [var first, _, ..]
            ? nameOfFirst(first)
            : usual(Enum.ToObject(_type, number));
    }

    private static string JsonNameOf(FieldInfo field) =>
        field.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? field.Name;

    private static List<ulong> SingleBitsOf(ulong bits)
    {
        var singles = new List<ulong>();
        for (var rest = bits; rest != 0; rest -= singles[^1])
            singles.Add(1UL << (int)ulong.TrailingZeroCount(rest));
        return singles;
    }

    private ulong BitsOf(object value) => Type.GetTypeCode(_type) == TypeCode.UInt64
        ? Convert.ToUInt64(value, CultureInfo.InvariantCulture)
        : unchecked((ulong)Convert.ToInt64(value, CultureInfo.InvariantCulture)) & _allBits;
}
