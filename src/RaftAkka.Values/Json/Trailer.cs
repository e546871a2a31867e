using System.Buffers;
using System.Text;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>What a reader does if a change of a type may change a stored value.</summary>
internal enum Strictness
{
    /// <summary>
    /// It reads the value and warns. This is for the data of releases up to 0.4.0, and for all results of
    /// commands: the session table refuses commands by the size of its results, so servers of two releases
    /// would differ if one added a mark to them.
    /// </summary>
    Lenient,

    /// <summary>It refuses the value.</summary>
    Strict,
}

/// <summary>
/// The white space behind a value, which every release skips. It says which rules the writer had:
/// <code>
/// trailer [strict] [[tab] space]
/// strict  CR, names, CR: the value is <see cref="Strictness.Strict"/>; since 0.5.0, in both formats
/// names   for each member that is ignored or left out, a hash of its name: 16 bits, space or tab
/// tab     the value has a struct whose absent members the writer has checked; since 0.4.0
/// space   a request or state in plain JSON, whose unused properties have marks; since 0.2.0
/// </code>
/// </summary>
internal readonly struct Trailer
{
    private const int NameBits = 16;
    private const byte Bracket = (byte)'\r';

    private readonly ReadOnlyMemory<byte> _names;

    public Trailer(ReadOnlySequence<byte> bytes)
    {
        var white = WhiteSpaceBehind(bytes);
        MarksUnused = white.Span.EndsWith(" "u8);
        HasStructMark = white.Span.EndsWith("\t "u8);
        if (white.Span is not [Bracket, .. var rest]) return;

        var digits = rest.IndexOfAnyExcept(" \t"u8);
        if (digits < 0 || digits % NameBits != 0 || rest[digits] != Bracket) return;

        Strictness = Strictness.Strict;
        _names = white.Slice(1, digits);
    }

    public Strictness Strictness { get; }

    public bool MarksUnused { get; }

    public bool HasStructMark { get; }

    /// <summary>Whether nothing shows that a release after 0.3.0 wrote the value.</summary>
    public bool MayBeOfRelease030 => Strictness == Strictness.Lenient && !HasStructMark;

    /// <summary>The part <c>strict</c>. Equal sets of names give equal bytes.</summary>
    public static byte[] StrictMark(IEnumerable<string> names) =>
        [Bracket, .. names.Select(HashOf).Distinct().Order().SelectMany(DigitsOf), Bracket];

    /// <summary>Whether the writer ignored or left out a member whose name has the same hash.</summary>
    public bool Lists(Slot member) => !_names.IsEmpty && (Lists(member.Name) || Lists(member.StoredName));

    private bool Lists(string name)
    {
        var digits = DigitsOf(HashOf(name));
        for (var rest = _names.Span; !rest.IsEmpty; rest = rest[NameBits..])
            if (rest.StartsWith(digits)) return true;
        return false;
    }

    // FNV-1a, of a spelling that all alike names share.
    private static ushort HashOf(string name)
    {
        var hash = 2166136261;
        foreach (var one in name.TrimStart('_').ToUpperInvariant()) hash = (hash ^ one) * 16777619;
        return (ushort)(hash ^ (hash >> NameBits));
    }

    private static byte[] DigitsOf(ushort hash) =>
        Encoding.ASCII.GetBytes($"{hash:B16}".Replace('0', ' ').Replace('1', '\t'));

    private static ReadOnlyMemory<byte> WhiteSpaceBehind(ReadOnlySequence<byte> bytes)
    {
        var (start, offset) = (0L, 0L);
        foreach (var part in bytes)
        {
            if (part.Span.LastIndexOfAnyExcept(" \t\r\n"u8) is >= 0 and var last) start = offset + last + 1;
            offset += part.Length;
        }

        var white = bytes.Slice(start);
        return white.IsSingleSegment ? white.First : white.ToArray();
    }
}

/// <summary>Notes the types in one value while it is written, and then writes its trailer.</summary>
internal sealed class TrailerWriter(Strictness strictness)
{
    private static readonly byte[] WithoutNames = Trailer.StrictMark([]);

    private HashSet<Shape>? _ignoring;
    private HashSet<Slot>? _absent;
    private bool _hasStruct;

    public Strictness Strictness => strictness;

    public void Note(Shape shape)
    {
        _hasStruct |= shape.Type.IsValueType && !shape.Type.IsOfDotNet();
        if (strictness == Strictness.Strict && shape.IgnoredNames.Length > 0) (_ignoring ??= []).Add(shape);
    }

    /// <summary>Notes members that plain JSON leaves out, so that no reader takes them for new.</summary>
    public void NoteAbsent(Slot[] members)
    {
        if (strictness == Strictness.Lenient) return;

        foreach (var member in members) (_absent ??= []).Add(member);
    }

    public void WriteBehindFields(IBufferWriter<byte> bytes)
    {
        if (strictness == Strictness.Lenient) return;

        var ignored = _ignoring?.SelectMany(shape => shape.IgnoredNames) ?? [];
        var absent = _absent?.Select(member => member.StoredName) ?? [];
        bytes.Write(
            _ignoring is null && _absent is null ? WithoutNames : Trailer.StrictMark(ignored.Concat(absent)));
    }

    public void WriteBehindPlain(IBufferWriter<byte> bytes, ValueRole role)
    {
        WriteBehindFields(bytes);
        if (role != ValueRole.Reply) bytes.Write(_hasStruct ? "\t "u8 : " "u8);
    }
}
