using System.Runtime.CompilerServices;
using Akka.Configuration.Hocon;

namespace RaftAkka.Hocon;

/// <summary>
/// Resolves substitutions, concatenations and repeated keys. Evaluating a value yields a string, a list or a
/// section (a HOCON object). Its contents are evaluated lazily, so a section can refer to its own keys.
/// </summary>
internal sealed class HoconResolver(SectionSyntax root, Func<string, string?> variable)
{
    private readonly Dictionary<HoconSyntax, HoconSyntax?> _results = new(ReferenceEqualityComparer.Instance);
    private int _lookBacks;
    private int _chain;
    private int _values;
    private long _steps;

    public static HoconException CannotJoin(HoconOrigin origin) => new(
        origin,
        "Texts, lists and sections cannot be mixed in one value. Check for stray text, a missing comma, "
        + "or a key without a value on the line before.");

    public HoconValue Resolve() => Expand(new Layers(root.Origin, [root]), depth: 0);

    private HoconValue Expand(HoconSyntax value, int depth)
    {
        if (depth > HoconLimits.DepthMax)
            throw new HoconException(
                value.Origin,
                $"A section or list refers to itself, or is nested more than {HoconLimits.DepthMax} deep. "
                + "Replace a substitution with its value.");
        if (_values++ > HoconLimits.ValuesMax) throw TooLarge(value);

        Spend(SizeOf(value), value);
        if (value is TextSyntax text) return HoconTree.FromText(text.Text, text.Origin, text.LacksPart);
        if (value is ListSyntax list)
            return HoconTree.FromItems(
                list.Items.Select(Evaluate).OfType<HoconSyntax>().Select(item => Expand(item, depth + 1)),
                list.Origin);

        var (layers, section) = ((Layers)value, HoconTree.EmptySection(value.Origin));
        foreach (var key in layers.Sections.SelectMany(layer => layer.Fields.Keys).Distinct())
        {
            Spend(key.Length, value);
            if (Field(layers, key) is { } field) section.GetObject().Items.Add(key, Expand(field, depth + 1));
            else HoconTree.UnsetKeysOf(section).Add(key);
        }

        return section;
    }

    // Null for an optional substitution without a value.
    private HoconSyntax? Evaluate(HoconSyntax value)
    {
        if (value is TextSyntax or ListSyntax) return value;
        if (_results.TryGetValue(value, out var result)) return result;

        value.IsEvaluating = true;
        result = value switch
        {
            SubstitutionSyntax substitution => Substitute(substitution),
            ConcatenationSyntax concatenation => Concatenate(concatenation),
            _ => new Layers(value.Origin, [(SectionSyntax)value]),
        };
        value.IsEvaluating = false;
        return _results[value] = result;
    }

    // The last definition wins. If it is a section, it merges with the sections right before it.
    private HoconSyntax? Field(Layers section, string key)
    {
        var definitions = VisibleDefinitions(section, key);
        var merged = new Stack<Layers>();
        for (var at = definitions.Count - 1; at >= 0; at--)
        {
            var value = Evaluate(definitions[at]);
            if (value is Layers layers) merged.Push(layers);
            else if (value is not null) return merged.Count == 0 ? value : Merge([.. merged]);
        }

        return merged.Count == 0 ? null : Merge([.. merged]);
    }

    // A definition that refers to its own key sees only the definitions before it.
    private List<HoconSyntax> VisibleDefinitions(Layers section, string key)
    {
        var definitions = new List<HoconSyntax>();
        foreach (var layer in section.Sections)
            if (layer.Fields.TryGetValue(key, out var own)) definitions.AddRange(own);
        Spend(section.Sections.Count + definitions.Count, section);

        var first = definitions.FindIndex(definition => definition.IsEvaluating);
        if (first < 0) return definitions;
        _lookBacks++;
        return definitions[..first];
    }

    private HoconSyntax? Substitute(SubstitutionSyntax substitution)
    {
        var (origin, path, scope, isOptional) = substitution;
        if (++_chain > HoconLimits.ChainMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new HoconException(
                origin, "Too many substitutions or '+=' depend on each other. Write the value in one piece.");

        var (name, lookBacks) = (string.Join('.', path), _lookBacks);
        var found = Find([.. scope, .. path]) ?? (scope.Length > 0 ? Find(path) : null);
        _chain--;
        if (found is not null) found = found with { Origin = origin };
        else if (variable(name) is { } text) found = new TextSyntax(origin, text);
        if (found is not null || isOptional) return found;
        throw new HoconException(origin, _lookBacks > lookBacks
            ? $"The substitution ${{{name}}} refers to itself. Give the key a value before this line."
            : $"${{{name}}} is neither a key of the file nor an environment variable. Set it, write the "
                + $"value, or write '${{?{name}}}' for an optional key.");
    }

    private HoconSyntax? Find(string[] path)
    {
        var value = Evaluate(root);
        foreach (var key in path) value = value is Layers section ? Field(section, key) : null;
        return value;
    }

    private HoconSyntax? Concatenate(ConcatenationSyntax whole)
    {
        var parts = new List<HoconSyntax>();
        foreach (var part in whole.Parts)
            if (Evaluate(part) is { } value) parts.Add(value);
        if (parts.Count == 0) return null;

        Spend(parts.Sum(SizeOf), whole);
        var lacksPart =
            parts.Count < whole.Parts.Count || parts.Any(part => part is TextSyntax { LacksPart: true });
        if (parts is [var only and not TextSyntax { IsSpace: true }])
            return only is TextSyntax text ? text with { LacksPart = lacksPart } : only;
        if (parts.All(part => part is TextSyntax))
            return new TextSyntax(
                whole.Origin, string.Concat(parts.Cast<TextSyntax>().Select(part => part.Text ?? "null")))
            {
                LacksPart = lacksPart,
            };

        parts.RemoveAll(part => part is TextSyntax { IsSpace: true });
        if (parts.All(part => part is Layers)) return Merge([.. parts.Cast<Layers>()]);
        return parts.All(part => part is ListSyntax)
            ? new ListSyntax(whole.Origin, [.. parts.Cast<ListSyntax>().SelectMany(part => part.Items)])
            : throw CannotJoin(whole.Origin);
    }

    // Only the last occurrence of a layer counts. Otherwise each "a = ${a} { … }" would double the layers.
    private Layers Merge(Layers[] sections)
    {
        if (sections is [var only]) return only;

        Spend(sections.Sum(SizeOf), sections[^1]);
        var newestFirst = sections.SelectMany(section => section.Sections).Reverse();
        return new Layers(
            sections[^1].Origin,
            [.. newestFirst.Distinct<SectionSyntax>(ReferenceEqualityComparer.Instance).Reverse()]);
    }

    private void Spend(long steps, HoconSyntax value)
    {
        _steps += steps;
        if (_steps > HoconLimits.StepsMax) throw TooLarge(value);
    }

    private static long SizeOf(HoconSyntax value) => value switch
    {
        TextSyntax text => text.Text?.Length ?? 0,
        ListSyntax list => list.Items.Count,
        _ => ((Layers)value).Sections.Count,
    };

    private static HoconException TooLarge(HoconSyntax value) =>
        new(value.Origin, "Substitutions multiply the settings beyond the limit. Use fewer of them.");

    /// <summary>
    /// An evaluated section: the sections from the source that merge into it, oldest first.
    /// </summary>
    private sealed record Layers(HoconOrigin Origin, IReadOnlyList<SectionSyntax> Sections)
        : HoconSyntax(Origin);
}
