using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>What an object of the <see cref="FieldFormat"/> says about itself. Each is optional.</summary>
internal readonly record struct ObjectHeader(
    string? Subtype, string? Id, string? Constant, string? Instance, string? Case)
{
    /// <summary>The case that the object names; null if only its number tells.</summary>
    /// <param name="union">The union of <paramref name="type"/>.</param>
    /// <param name="type">The union itself, or the subclass of one case.</param>
    /// <exception cref="JsonException">The union has no such case.</exception>
    public UnionCase? CaseIn(FSharpUnion union, Type type)
    {
        if (Case is not null)
        {
            return union.Find(Case) ?? throw new JsonException(
                $"{union.Type.Display()} has no case '{Case}'. If you have renamed it, give it "
                + $"[<JsonPropertyName(\"{Case}\")>]. If the case is new, deploy it on this instance.");
        }

        // A constant, and all data of release 0.5.0, has only the names that the compiler gave.
        var named = union.FindByInstance(Constant ?? Instance);
        if (named is not null || Constant is not null) return named;

        var subclass = type == union.Type ? Subtype : type.Name;
        return subclass is null ? null : union.FindByClass(subclass);
    }
}
