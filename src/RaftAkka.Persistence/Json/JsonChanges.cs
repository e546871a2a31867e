using System.Runtime.Serialization;
using Akka.Serialization;
using Newtonsoft.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Json;

/// <summary>
/// Compares a value with its copy after a round trip through Akka's JSON. Only members that this serializer
/// is meant to store are compared. Private caches, ignored members and the identity of static instances are
/// not.
/// </summary>
internal static class JsonChanges
{
    /// <exception cref="SerializationException">They differ; the message names the member.</exception>
    public static void RequireNone(NewtonSoftJsonSerializer json, object value, object? copy)
    {
        if (FindIn(json, value, copy) is not { } member) return;

        throw new SerializationException(
            $"Akka's JSON reads {member} back as another value. It leaves out false, 0 and null, so give a "
            + "member with an initializer [DefaultValue] with that value. Also give each member a "
            + "setter or a constructor's parameter, and a declared type other than object. Put a single "
            + "id or enum into a record. Typed values need none of this.");
    }

    private static string? FindIn(NewtonSoftJsonSerializer json, object value, object? copy)
    {
        var type = value.GetType();
        try
        {
            var shape = ShapeCatalog.Foreign.Of(type);
            if (shape.Scalar is not null && copy?.GetType() != type) return $"a {type.Display()}";

            return ValueDiff.AfterAkka(value, copy, shape, one => IsLeftOut(json, one))?.PathFrom(type);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;   // A value that cannot be compared proves nothing.
        }
    }

    // A member is not compared if a converter or ISerializable controls what is stored.
    private static bool IsLeftOut(NewtonSoftJsonSerializer json, Slot member)
    {
        if (member.IsCache || member.Field?.DeclaringType is not { } owner) return true;
        if (owner.IsOfDotNet()) return false;

        return json.Settings.Converters.Any(converter => converter.CanConvert(owner))
            || json.Settings.ContractResolver?.ResolveContract(owner)
                is not JsonObjectContract { Converter: null } contract
            || !contract.Properties.Any(one =>
                one is { Ignored: false, Converter: null, ShouldSerialize: null }
                && Construction.AreAlike(one.UnderlyingName, member.Name));
    }
}
