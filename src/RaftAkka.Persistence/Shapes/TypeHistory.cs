namespace RaftAkka.Persistence.Shapes;

/// <summary>
/// One of today's types, with the type at the same position in each earlier shape. The names of nested
/// classes are not stored, so only the path from the root tells which types are versions of each other.
/// </summary>
internal sealed class TypeHistory
{
    private TypeHistory(string place, TypeShape today, TypeShape?[] ran) =>
        (Place, Today, Ran) = (place, today, ran);

    /// <summary>The first member through which this type is reached, such as <c>Invoice.Note</c>.</summary>
    public string Place { get; }

    public TypeShape Today { get; }

    /// <summary>
    /// One type for each earlier shape, oldest first; null where a shape has no type at this position.
    /// </summary>
    public TypeShape?[] Ran { get; }

    /// <summary>The earlier versions, newest first.</summary>
    public IEnumerable<TypeShape> Earlier => Enumerable.Reverse(Ran).OfType<TypeShape>();

    public Dictionary<string, TypeHistory> Members { get; } = [];

    public Dictionary<string, TypeHistory> Subtypes { get; } = [];

    public TypeHistory? Key { get; private set; }

    public TypeHistory? Item { get; private set; }

    /// <summary>The history of a class, and then those of all types that it reaches.</summary>
    public static List<TypeHistory> AllOf(ClassShape today, IReadOnlyList<ClassShape> ran)
    {
        var all = new OrderedDictionary<string, TypeHistory>();
        At(today.Types[0].Name, 0, [.. ran.Select(_ => (int?)0)]);
        for (var index = 0; index < all.Count; index++)
        {
            var history = all.GetAt(index).Value;
            var type = history.Today;
            foreach (var member in type.Members ?? [])
            {
                history.Members[member.Name] =
                    Within(history, member.Type, old => old.Find(member)?.Type, $"{type.Name}.{member.Name}");
            }

            foreach (var (name, subtype) in type.Subtypes ?? [])
            {
                history.Subtypes[name] = Within(
                    history, subtype, old => old.Subtypes?.TryGetValue(name, out var at) == true ? at : null);
            }

            if (type.Key is { } key) history.Key = Within(history, key, old => old.Key);
            if (type.Item is { } item) history.Item = Within(history, item, old => old.Item);
        }

        return [.. all.Values];

        TypeHistory Within(TypeHistory owner, int type, Func<TypeShape, int?> partOf, string? place = null) =>
            At(place ?? owner.Place, type, [.. owner.Ran.Select(old => old is null ? null : partOf(old))]);

        TypeHistory At(string place, int type, int?[] earlier)
        {
            // The risk of a string is reported by its member's name, so two string members must not share a
            // history.
            var isText = today.Types[type].Kind is TypeKind.String or TypeKind.Bytes;
            var key = $"{type} {string.Join(',', earlier)} {(isText ? place : "")}";
            return all.TryGetValue(key, out var known) ? known : all[key] = new(
                place, today.Types[type],
                [.. earlier.Zip(ran, (at, shape) => at is null ? null : shape.Types[at.Value])]);
        }
    }
}
