using System.Globalization;
using System.Numerics;
using System.Text.Json;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>The risks of a stored name, number or text to which today's type gives another meaning.</summary>
internal static class ValueRisks
{
    public static IEnumerable<TypeRisk> Of(TypeHistory type, bool isTyped) =>
    [
        .. type.Today.Kind switch
        {
            TypeKind.Enum when isTyped => OfCombinedValues(type),
            TypeKind.Enum or TypeKind.Flags when !isTyped => OfEnumNumbers(type),
            TypeKind.Union => OfUnionPositions(type),
            _ => OfStaticInstances(type).Concat(OfLibraryFields(type)),
        },
        .. OfBase64(type),
    ];

    private static IEnumerable<TypeRisk> OfCombinedValues(TypeHistory type) =>
        from name in type.Today.Numbers?.Keys.AsEnumerable() ?? []
        let earlier = type.Earlier.Where(old => old.Numbers?.ContainsKey(name) == true).ToList()
        where earlier is not [] && earlier.TrueForAll(old => IsRedefined(name, old, type.Today))
        let before = string.Join(" | ", PartsOf(name, earlier[0])!)
        let now = string.Join(" | ", PartsOf(name, type.Today)!)
        select new TypeRisk(
            $"{type.Today.Name}.{name}={now}",
            $"{type.Today.Name}.{name} is stored by name. It was {before}, and this release would read it as "
            + $"{now}. Keep its definition, and give the new combination another name. Add [Flags] to an "
            + "enum whose values you combine.",
            writer => writer.Kind == TypeKind.Enum && earlier.Contains(writer),
            part => part.Json.ValueKind == JsonValueKind.String && part.Json.ValueEquals(name));

    // Among consecutive numbers, 3 equals 1 | 2 only by chance. So at least one version must have gaps
    // between its numbers, as flags do.
    private static bool IsRedefined(string name, TypeShape old, TypeShape today) =>
        PartsOf(name, old) is [_, _, ..] before && PartsOf(name, today) is [_, _, ..] now
        && !before.SequenceEqual(now) && (LooksLikeBits(old) || LooksLikeBits(today));

    private static bool LooksLikeBits(TypeShape type) =>
        type.Numbers!.Keys.All(name => PartsOf(name, type) is not null)
        && type.Numbers.Values.Where(number => number > 0).Distinct().Count() < type.Numbers.Values.Max();

    // The names of the bits of a value; null if a bit has no name.
    private static List<string>? PartsOf(string name, TypeShape type)
    {
        var bits = new BigInteger(type.Numbers![name]);
        var parts = type.Numbers.Where(one => IsBitOf(one.Value, bits)).DistinctBy(one => one.Value).ToList();
        return parts.Sum(one => one.Value) == type.Numbers[name] ? parts.ConvertAll(one => one.Key) : null;
    }

    private static bool IsBitOf(decimal bit, BigInteger bits) =>
        new BigInteger(bit) is { IsPowerOfTwo: true } single && !(bits & single).IsZero;

    private static IEnumerable<TypeRisk> OfEnumNumbers(TypeHistory type)
    {
        var isFlags = type.Today.Kind == TypeKind.Flags;
        var moved = MovedNumbers(type).FindAll(one => !isFlags || new BigInteger(one.Number).IsPowerOfTwo);
        return moved is [] ? [] : [OfMoved(
            type, moved, "Akka's JSON stores an enum by its number. Give each value the number that it had.",
            writer => writer.Numbers is not null,
            part => part.Json.ValueKind == JsonValueKind.Number && part.Json.GetDecimal() is var stored
                && moved.Exists(one => isFlags ? IsBitOf(one.Number, new(stored)) : one.Number == stored))];
    }

    // Every release with a catalog stores a union case by name, so only older values depend on its position.
    private static IEnumerable<TypeRisk> OfUnionPositions(TypeHistory type)
    {
        var moved = MovedNumbers(type);
        return moved is [] ? [] : [OfMoved(
            type, moved, "RaftAkka 0.5.0 has stored cases by their position. Add new cases only at the end.",
            mayAffect: _ => false,
            part => (part[FieldFormat.Case] ?? part[FieldFormat.Type] ?? part[FieldFormat.Constant]) is null
                && FSharpUnion.NameInInstance(part[FieldFormat.Instance]) is null
                && (part["base._tag"] ?? part["base._tag?"] ?? part["_tag"] ?? part["_tag?"]) is { } stored
                && moved.Exists(one => TextOf(one.Number) == stored))];
    }

    private static TypeRisk OfMoved(
        TypeHistory type, List<(string Name, decimal Number)> moved, string advice,
        Func<TypeShape, bool> mayAffect, Func<StoredPart, bool> affects) => new(
        $"{type.Today.Name}: {TextOf(type.Today.Numbers!.Select(one => (one.Key, one.Value)))}",
        $"The numbers of {type.Today.Name} have moved, so this release would read stored ones as other "
        + $"values. They were {TextOf(moved)}. {advice}",
        mayAffect, affects);

    // A value that has only been renamed keeps its number, and then neither version has both names.
    private static List<(string Name, decimal Number)> MovedNumbers(TypeHistory type)
    {
        var today = type.Today.Numbers ?? [];
        var byNumber =
            from old in type.Earlier
            from value in old.Numbers ?? []
            let names = today.Where(one => one.Value == value.Value).Select(one => one.Key).ToList()
            let hasMoved = !names.Contains(value.Key)
                && (today.ContainsKey(value.Key) || names.Exists(old.Numbers!.ContainsKey))
            group (Name: value.Key, HasMoved: hasMoved) by value.Value;
        return
        [
            .. byNumber.Where(same => same.All(one => one.HasMoved)).OrderBy(same => same.Key)
                .Select(same => (same.First().Name, same.Key)),
        ];
    }

    private static string TextOf(decimal number) => number.ToString(CultureInfo.InvariantCulture);

    private static string TextOf(IEnumerable<(string Name, decimal Number)> values) =>
        string.Join(", ", values.Select(one => $"{one.Name} = {TextOf(one.Number)}"));

    private static IEnumerable<TypeRisk> OfStaticInstances(TypeHistory type) =>
        from instance in type.Today.Instances ?? []
        let earlier = type.Earlier.Where(old => old.Instances?.ContainsKey(instance.Key) == true).ToList()
        where earlier is not []
            && !earlier.Exists(old => ValueOutline.Agree(old.Instances![instance.Key], instance.Value))
        let name = instance.Key.Contains('.') ? instance.Key : $"{type.Today.Name}.{instance.Key}"
        let before = MemberRisks.Show(earlier[0].Instances![instance.Key])
        let now = MemberRisks.Show(instance.Value)
        select new TypeRisk(
            $"{name}={now}",
            $"The static instance {name} is stored by name. It was {before}, and this release would read it "
            + $"as {now}. Undo the change, and give the new value another name.",
            earlier.Contains,
            part => (part[FieldFormat.Constant] ?? part[FieldFormat.Instance]) == instance.Key);

    private static IEnumerable<TypeRisk> OfLibraryFields(TypeHistory type)
    {
        var today = type.Today;
        var earlier = type.Earlier.Where(old => old.Members is not null).ToList();
        if (today.Members is null || earlier is [] || earlier.Exists(old => Differing(old) is [])) return [];

        var differing = earlier.SelectMany(Differing).ToList();
        return [new TypeRisk(
            $"{today.Name} fields {NamesIn(today)}",
            $"{today.Name} is stored with private fields of the library {differing[0].Library}. They were "
            + $"{NamesIn(earlier[0])}, and are {NamesIn(today)} in this release. Keep the earlier version of "
            + "the library, or convert the stored values with an upcaster. A converter in "
            + "TypedValueOptions.Converters makes new values independent of these fields. If the library is "
            + "your own, add its assembly to the typed values.",
            writer => writer.Kind != TypeKind.Converted && earlier.Contains(writer),
            part => part.HasFields
                && differing.Exists(one => today.Covers(one) ? part.Lacks(one) : part.Has(one)))];

        List<MemberShape> Differing(TypeShape old) =>
        [
            .. old.Members!.Where(one => one.Library is not null && !today.Covers(one)),
            .. today.Members.Where(one => one.Library is not null && !old.Covers(one)),
        ];

        static string NamesIn(TypeShape type) => string.Join(", ", type.Members!.Select(one => one.Name));
    }

    private static IEnumerable<TypeRisk> OfBase64(TypeHistory type)
    {
        if (type.Today.Kind is not (TypeKind.String or TypeKind.Bytes)) return [];

        var earlier = type.Earlier.Where(old => old.Kind is TypeKind.String or TypeKind.Bytes).ToList();
        if (earlier is [] || earlier.Exists(old => old.Kind == type.Today.Kind)) return [];

        return [new TypeRisk(
            $"{type.Place} as {type.Today.Kind}",
            $"{type.Place} was stored as {earlier[0].Name}, and this release would read it as "
            + $"{type.Today.Name}. Bytes are stored as Base64, and not as UTF-8, so the value would change. "
            + "Keep the member's type, and add another member for the new one.",
            earlier.Contains,
            part => part.Json.ValueKind == JsonValueKind.String && !part.Json.ValueEquals(""))];
    }
}
