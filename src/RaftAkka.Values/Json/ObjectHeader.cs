using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>What an object of the <see cref="FieldFormat"/> says about itself. Each is optional.</summary>
internal readonly record struct ObjectHeader(
    string? Subtype, string? Id, string? Constant, string? Instance, string? Case)
{
    /// <summary>The case that the object names.</summary>
    /// <param name="union">The union of <paramref name="type"/>.</param>
    /// <param name="type">The union itself, or the subclass of one case.</param>
    /// <param name="hasMembers">Whether members follow. A case without fields can have its number.</param>
    /// <exception cref="JsonException">The union has no such case.</exception>
    public CaseMatch CaseIn(FSharpUnion union, Type type, bool hasMembers)
    {
        if (Case is not null)
        {
            var named = union.Find(Case) ?? throw new JsonException(
                $"{union.Type.Display()} has no case '{Case}'. If you have renamed it, give it "
                + $"[<JsonPropertyName(\"{Case}\")>]. If the case is new, deploy it on this instance.");
            return new(named, WarningIfShared(union, Case, union.WithStoredName(Case)));
        }

        // A constant, and all data of release 0.5.0, has only the names that the compiler gave.
        if (FSharpUnion.NameInInstance(Constant ?? Instance) is { } name)
            return ByInstance(union, name, hasNumber: hasMembers);

        var subclass = type == union.Type ? Subtype : type.Name;
        return subclass is null || Constant is not null ? default : ByClass(union, subclass);
    }

    private static CaseMatch ByInstance(FSharpUnion union, string name, bool hasNumber) =>
        union.WithSourceName(name) switch
        {
            [] => new(Case: null, WarningOfUnknown(union, name)),
            [var only] => new(only, Warning: null),
            var several => new(hasNumber ? null : several[0], WarningIfShared(union, name, several)),
        };

    private static CaseMatch ByClass(FSharpUnion union, string subclass)
    {
        var name = FSharpUnion.NameInClass(subclass);
        var cases = union.WithSourceName(name);
        return new(cases.FirstOrDefault(), WarningIfShared(union, name, cases));
    }

    private static string WarningOfUnknown(FSharpUnion union, string name) =>
        $"{union.Type.Display()} has no case '{name}', so a stored one was read as the case in its position. "
        + $"If you have renamed it, give it [<JsonPropertyName(\"{name}\")>]. If you have removed it, put "
        + "it back.";

    private static string? WarningIfShared(FSharpUnion union, string name, UnionCase[] cases) =>
        cases.Length < 2
            ? null
            : $"A {union.Type.Display()} may have been read as another case: the stored name '{name}' fits "
                + $"{string.Join(" and ", cases.Select(one => one.Name))}. Give the newer case another name.";
}

/// <summary>What the names in an object say about its case.</summary>
/// <param name="Case">Null if only its number tells.</param>
/// <param name="Warning">Set if the object may read as another case than was written.</param>
internal readonly record struct CaseMatch(UnionCase? Case, string? Warning);
