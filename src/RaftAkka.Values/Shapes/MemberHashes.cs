using static RaftAkka.Typed.Shapes.ValueHash;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Hashes each member of a value under its own key, so that two releases can compare the members that both
/// have. The key stands for the member's path and type. Codecs, converters, the names of classes and the
/// order of items have no effect. The stored name of a subtype or an enum value is a part of the value.
/// </summary>
internal static class MemberHashes
{
    // Limits the number of keys, because each node of a tree has its own path.
    private const int DepthMax = 8;

    /// <summary>Adds the members to a list. All items of a collection have the same keys.</summary>
    public static void Collect(object? value, Type type, List<(ulong Key, ulong Hash)> members)
    {
        Add(value, ShapeCatalog.Foreign.Of(type), ValueHash.Version, depth: 0, mayBeInCycle: false);

        void Add(object? part, Shape declared, ulong path, int depth, bool mayBeInCycle)
        {
            var key = Mix(path, Text(KindOf(declared)));
            if (declared.Normalize(part) is not { } present)
            {
                members.Add((key, 0));
                return;
            }

            if (declared.Kind != ShapeKind.Composite)
            {
                var name = declared.Scalar?.EnumText?.NamesOf(present);
                members.Add((key, name is null ? Near(present, declared) : Text(name)));
                return;
            }

            var shape = declared.Container is null ? declared.Of(present) : declared;
            var subtype = Text(shape == declared ? "" : declared.NameOf(shape) ?? "");
            members.Add((key, subtype));

            // Do not enumerate a lazy view such as ids.Where(State.Remove), which could change the state.
            if (depth == DepthMax || (mayBeInCycle && shape.IsRecursive) || shape.IsView(present)) return;

            (path, mayBeInCycle) = (Mix(key, subtype), mayBeInCycle || shape.IsRecursive);
            foreach (var member in shape.Members)
                if (!member.IsCache && !member.IsAmbient)
                    Add(
                        member.GetFilled(present), member.Shape, Mix(path, Text(member.StoredName)),
                        depth + 1, mayBeInCycle);
            if (shape.Container is null) return;

            var count = 0UL;
            foreach (var item in shape.ItemsOf(present))
            {
                Add(item, shape.Item, path, depth + 1, mayBeInCycle);
                count++;
            }

            members.Add((path, count));
        }
    }

    private static string KindOf(Shape declared) =>
        declared.Kind != ShapeKind.Composite
            ? Nullable.GetUnderlyingType(declared.Type) is { } inner ? $"{inner.Name}?" : declared.Type.Name
        : declared.Container is not null ? "[]"
        : declared.Type.IsAbstract ? "?"
        : "";
}
