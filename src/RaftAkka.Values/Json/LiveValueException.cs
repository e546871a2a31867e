using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Plain JSON has met one of the <see cref="LiveTypes"/>, and has run none of its getters.</summary>
internal sealed class LiveValueException(Type type) : JsonException(LiveTypes.LossOf(type).Describe(type))
{
    /// <summary>The loss, with the path that System.Text.Json has added to this exception.</summary>
    public Loss Loss => LiveTypes.LossOf(type).Under(Path?.TrimStart('$') ?? "");

    /// <summary>
    /// Makes the contract of a live type throw this exception. System.Text.Json walks some values by itself,
    /// such as an <c>object</c> in a result.
    /// </summary>
    public static void ThrowFrom(JsonTypeInfo contract)
    {
        // A type with a converter has another kind.
        if (contract.Kind != JsonTypeInfoKind.Object || !LiveTypes.Include(contract.Type)) return;

        contract.OnSerializing = _ => throw new LiveValueException(contract.Type);

        // A remote reference is no known subtype, and would get the advice to declare it as one.
        if (contract.PolymorphismOptions is { } subtypes)
            subtypes.UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType;
    }
}
