namespace RaftAkka.Hocon;

/// <summary>Parses one file by the grammar of the HOCON specification. Stops at the first mistake.</summary>
/// <param name="scanner">The file's tokens.</param>
/// <param name="loader">Reads included files, and counts across files.</param>
/// <param name="top">The place at which the file is included.</param>
internal sealed class HoconParser(HoconScanner scanner, HoconLoader loader, HoconParser.Place top)
{
    private const char End = HoconScanner.End;

    public SectionSyntax Parse()
    {
        RequireDepth(top);
        scanner.SkipBlank();
        var root = Section(top, scanner.Take("{") ? '}' : End);
        scanner.SkipBlank();
        return scanner.Next == End
            ? root
            : throw scanner.Mistake("Text follows the '}' that closes the whole file. Move it inside.");
    }

    private SectionSyntax Section(Place place, char closing)
    {
        var section = new SectionSyntax(scanner.Origin);
        while (!Closes(section.Origin, closing))
        {
            if (scanner.TakeWord("include")) Include(section, place);
            else Field(section, place);
            SkipSeparator();
        }

        return section;
    }

    private ListSyntax List(Place place)
    {
        var (origin, items) = (scanner.Origin, new List<HoconSyntax>());
        while (!Closes(origin, ']'))
        {
            items.Add(Value(RequireDepth(place.Element()), endsAtKey: false)
                ?? throw scanner.Mistake("A list has a comma without a value before it. Remove the comma."));
            SkipSeparator();
        }

        return new ListSyntax(origin, items);
    }

    // A value takes the rest of its line, so whatever follows it starts the next field or element.
    private void SkipSeparator()
    {
        scanner.SkipBlank();
        scanner.Take(",");
    }

    private bool Closes(HoconOrigin opened, char closing)
    {
        scanner.SkipBlank();
        var (next, opening) = (scanner.Next, closing == '}' ? '{' : '[');
        if (next is not (End or '}' or ']')) return false;
        if (next == closing) return next == End || scanner.Take($"{closing}");
        if (next == End)
            throw new HoconException(opened, $"'{opening}' is never closed. Add the missing '{closing}'.");
        throw scanner.Mistake(closing == End
            ? $"This '{next}' closes nothing. Remove it, or add the missing opening bracket."
            : $"This '{next}' cannot close the '{opening}' of line {opened.Line}. Write '{closing}' first.");
    }

    private void Field(SectionSyntax section, Place around)
    {
        var (origin, path) = (scanner.Origin, scanner.KeyPath());
        var place = RequireDepth(around.Below(path));
        scanner.SkipBlank();
        var appends = scanner.Take("+=");
        var hasSign = appends || scanner.Take("=") || scanner.Take(":");
        scanner.SkipBlank();

        // Deviation: "a { } b = 1" needs no comma, because Akka.NET refuses one there.
        var value = (hasSign || scanner.Next == '{' ? Value(place, endsAtKey: !hasSign) : null)
            ?? throw new HoconException(
                origin,
                $"'{string.Join('.', path)}' is a key without a value. Write KEY = VALUE, or remove it. "
                + "A comment starts with '#', and a comma ends a value, also inside a number.");
        if (appends) value = Appended(value, place);
        foreach (var key in path.Skip(1).Reverse())
        {
            loader.CountValue(origin);
            value = new SectionSyntax(origin) { Fields = { [key] = [value] } };
        }

        // Deviation: by the specification, two members with a missing "} {" between them are one.
        if (around.IsInList && value is TextSyntax or ListSyntax && section.Fields.ContainsKey(path[0]))
            throw new HoconException(
                origin,
                $"'{path[0]}' occurs twice in one section of a list, and the second overrides the first. "
                + "Remove one, or close the section and start a new one with '{'.");
        section.Define(path[0], value);
    }

    private static ConcatenationSyntax Appended(HoconSyntax item, Place place)
    {
        if (place.Path is null)
            throw new HoconException(item.Origin, "'+=' does not work inside a list. Write all with '='.");

        var earlier = new SubstitutionSyntax(item.Origin, place.Path, [], IsOptional: true);
        return new ConcatenationSyntax(item.Origin, [earlier, new ListSyntax(item.Origin, [item])]);
    }

    private HoconSyntax? Value(Place place, bool endsAtKey)
    {
        var parts = new List<HoconSyntax>();
        HoconSyntax? lastLiteral = null;
        while (true)
        {
            var space = scanner.Space();
            if (scanner.Next is End or '\n' or ',' or '}' or ']' || scanner.IsAtComment) break;
            if (endsAtKey && (scanner.IsAtUnquoted || scanner.Next == '"')) break;

            if (space.Length > 0) parts.Add(new TextSyntax(scanner.Origin, space) { IsSpace = true });
            parts.Add(Part(place));
            if (parts[^1] is SubstitutionSyntax) continue;
            if (lastLiteral is not null) RequireJoinable(lastLiteral, parts[^1], place);
            lastLiteral = parts[^1];
        }

        return parts.Count > 1 ? new ConcatenationSyntax(parts[0].Origin, parts) : parts.FirstOrDefault();
    }

    private static void RequireJoinable(HoconSyntax first, HoconSyntax second, Place place)
    {
        if (first.GetType() != second.GetType()) throw HoconResolver.CannotJoin(second.Origin);

        // Deviation: by the specification, three members on a line without commas are one.
        if (place.IsInList && second is SectionSyntax)
            throw new HoconException(
                second.Origin,
                "Two sections of a list have no comma between them, so HOCON would merge them. "
                + "Write a comma between them, or write each on its own line.");
    }

    private HoconSyntax Part(Place place)
    {
        var origin = scanner.Origin;
        loader.CountValue(origin);
        if (scanner.Take("{")) return Section(place, '}');
        if (scanner.Take("[")) return List(place);
        if (scanner.Take("${")) return Substitution(place);
        if (scanner.Next == '"') return new TextSyntax(origin, scanner.Quoted());
        if (scanner.TakeWord("null")) return new TextSyntax(origin, null);
        if (scanner.IsAtUnquoted) return new TextSyntax(origin, scanner.Unquoted());
        throw scanner.Mistake(
            $"A value with '{scanner.Next}' needs double quotes around it. If a new key starts here, "
            + "the key before it lacks its value or a comma.");
    }

    private SubstitutionSyntax Substitution(Place place)
    {
        var (isOptional, path) = (scanner.Take("?"), scanner.KeyPath());
        if (!scanner.Take("}"))
            throw scanner.Mistake(
                "A substitution is ${NAME} or ${?NAME}. For a default, set the key on the line before.");
        if (place.Path?[0] != path[0]) loader.Substituted.Add(path[0]);
        return new SubstitutionSyntax(scanner.Origin, path, top.Path ?? [], isOptional);
    }

    private void Include(SectionSyntax section, Place place)
    {
        var origin = scanner.Origin;
        var (isRequired, isFile) = (Takes("required("), Takes("file("));
        scanner.SkipBlank();
        var name = scanner.Next == '"' ? scanner.Quoted() : "";
        if (name.Length == 0 || name.Any(char.IsControl) || name.Contains("://", StringComparison.Ordinal)
            || (isFile && !Takes(")")) || (isRequired && !Takes(")")))
            throw new HoconException(
                origin,
                "Write include \"FILE\", in straight double quotes and with '/' between folders. "
                + "URLs and class paths are not supported.");

        // By the specification, only a name without file() is relative to the including file.
        var path = isFile ? name : Path.Combine(Path.GetDirectoryName(origin.File) ?? "", name);
        section.Merge(loader.Include(origin, path, place with { Depth = place.Depth + 1, IsInList = false }));
    }

    private bool Takes(string sign)
    {
        scanner.SkipBlank();
        return scanner.Take(sign);
    }

    private Place RequireDepth(Place place) => place.Depth <= HoconLimits.DepthMax
        ? place
        : throw scanner.Mistake($"Values are nested more than {HoconLimits.DepthMax} deep. Flatten them.");

    /// <summary>The position of a value in the whole configuration.</summary>
    /// <param name="Path">The keys from the root; null below a list, where no path leads.</param>
    /// <param name="Depth">The number of sections, lists and includes around the value.</param>
    /// <param name="IsInList">Whether the value is itself an element of a list.</param>
    internal readonly record struct Place(string[]? Path, int Depth, bool IsInList = false)
    {
        public Place Below(string[] keys) =>
            new(Path is null ? null : [.. Path, .. keys], Depth + keys.Length);

        public Place Element() => new(null, Depth + 1, IsInList: true);
    }
}
