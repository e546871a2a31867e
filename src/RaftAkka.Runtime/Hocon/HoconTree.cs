using Akka.Configuration.Hocon;

namespace RaftAkka.Hocon;

/// <summary>Builds and inspects Akka's tree of values. Values from a file know their line.</summary>
internal static class HoconTree
{
    /// <summary>
    /// Creates a string value whose secrets are masked, so that Akka cannot print or log them. Only
    /// <see cref="ExactText"/> returns the unmasked string.
    /// </summary>
    public static HoconValue FromText(string? text, HoconOrigin? origin = null, bool lacksPart = false) =>
        Holding(new LocatedText
        {
            Value = SecretMask.Apply(text ?? "null"),
            Exact = text,
            Origin = origin,
            LacksPart = lacksPart,
        });

    /// <summary>Whether a string was concatenated with an optional substitution that has no value.</summary>
    public static bool LacksPart(HoconValue value) => value.Values is [LocatedText { LacksPart: true }];

    public static HoconValue FromItems(IEnumerable<HoconValue> items, HoconOrigin? origin = null)
    {
        var list = new LocatedList { Origin = origin };
        list.AddRange(items);
        return Holding(list);
    }

    public static HoconValue EmptySection(HoconOrigin? origin = null) =>
        Holding(new LocatedSection { Origin = origin });

    /// <summary>The keys that a section lacks because their optional substitutions have no value.</summary>
    public static ICollection<string> UnsetKeysOf(HoconValue section) =>
        section.Values is [LocatedSection located] ? located.UnsetKeys : [];

    /// <summary>Builds a section from values and their dot-separated paths.</summary>
    public static HoconValue FromPaths(IEnumerable<(string Path, HoconValue Value)> values)
    {
        var root = EmptySection();
        foreach (var (path, value) in values)
        {
            var (keys, section) = (path.Split('.'), root.GetObject());
            foreach (var key in keys[..^1])
                section = section.GetKey(key)?.GetObject()
                    ?? (section.Items[key] = EmptySection()).GetObject();
            section.Items[keys[^1]] = value;
        }

        return root;
    }

    public static HoconValue? Find(HoconValue? section, string path) =>
        path.Split('.').Aggregate(section, (value, key) => value?.GetObject()?.GetKey(key));

    /// <summary>All texts and lists at or below a path.</summary>
    public static IEnumerable<(string Path, HoconValue Value)> Leaves(HoconValue? value, string path) =>
        value is null ? []
        : value.GetObject() is not { } section ? [(path, value)]
        : section.Items.SelectMany(field => Leaves(field.Value, $"{path}.{HoconWriter.Word(field.Key)}"));

    /// <summary>
    /// A string exactly as written. Akka's <c>GetString</c> trims it, and reads "null" as null.
    /// </summary>
    public static string? ExactText(HoconValue value) =>
        value.Values is [LocatedText text] ? text.Exact : value.GetString();

    public static HoconOrigin? OriginOf(HoconValue? value) => value?.Values switch
    {
        [LocatedText text] => text.Origin,
        [LocatedList list] => list.Origin,
        [LocatedSection section] => section.Origin,
        _ => null,
    };

    /// <summary>A suffix for error messages: the value's file and line, if known.</summary>
    public static string Where(HoconValue? value) => OriginOf(value) is { } origin ? $" ({origin})" : "";

    /// <summary>Describes a value in a message.</summary>
    public static string Describe(HoconValue value) =>
        value.IsObject() ? "a section" : value.IsArray() ? "a list" : $"'{value.GetString()}'";

    private static HoconValue Holding(IHoconElement element) => new([element], adoptedFromFallback: false);

    private sealed class LocatedText : HoconLiteral
    {
        public string? Exact { get; init; }

        public bool LacksPart { get; init; }

        public HoconOrigin? Origin { get; init; }
    }

    private sealed class LocatedList : HoconArray
    {
        public HoconOrigin? Origin { get; init; }
    }

    private sealed class LocatedSection : HoconObject
    {
        public List<string> UnsetKeys { get; } = [];

        public HoconOrigin? Origin { get; init; }
    }
}
