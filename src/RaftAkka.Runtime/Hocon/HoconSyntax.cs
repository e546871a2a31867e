namespace RaftAkka.Hocon;

/// <summary>A value as it is written, before substitution.</summary>
internal abstract record HoconSyntax(HoconOrigin Origin)
{
    /// <summary>Whether the resolver is working on this value, so that using it would be a cycle.</summary>
    public bool IsEvaluating { get; set; }
}

/// <summary>A string, number or boolean. For the literal <c>null</c>, <c>Text</c> is null.</summary>
internal sealed record TextSyntax(HoconOrigin Origin, string? Text) : HoconSyntax(Origin)
{
    /// <summary>Whether this is unquoted white space, which is significant only between strings.</summary>
    public bool IsSpace { get; init; }

    /// <summary>Whether an optional substitution in it had no value.</summary>
    public bool LacksPart { get; init; }
}

internal sealed record ListSyntax(HoconOrigin Origin, IReadOnlyList<HoconSyntax> Items) : HoconSyntax(Origin);

/// <summary>Several values on one line, which become one.</summary>
internal sealed record ConcatenationSyntax(HoconOrigin Origin, IReadOnlyList<HoconSyntax> Parts)
    : HoconSyntax(Origin);

/// <summary>
/// <c>${path}</c> or <c>${?path}</c>. In an included file, <c>Scope</c> is the path of the including section.
/// </summary>
internal sealed record SubstitutionSyntax(HoconOrigin Origin, string[] Path, string[] Scope, bool IsOptional)
    : HoconSyntax(Origin);

/// <summary>An object. A key keeps all its definitions, because a later one may use an earlier one.</summary>
internal sealed record SectionSyntax(HoconOrigin Origin) : HoconSyntax(Origin)
{
    public Dictionary<string, List<HoconSyntax>> Fields { get; } = new(StringComparer.Ordinal);

    public void Define(string key, HoconSyntax value)
    {
        if (!Fields.TryGetValue(key, out var definitions)) Fields.Add(key, [value]);
        else if (definitions[^1] is SectionSyntax last && value is SectionSyntax next) last.Merge(next);
        else definitions.Add(value);
    }

    public void Merge(SectionSyntax later)
    {
        foreach (var (key, definitions) in later.Fields)
            foreach (var definition in definitions) Define(key, definition);
    }
}
