using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// The types that fall back to Akka's JSON serializer by accident in an application that uses typed values:
/// those of a library, or of an assembly that <c>WithTypedValues</c> does not list. Their values must still
/// round-trip exactly. Thread-safe.
/// </summary>
internal sealed class LeftoverTypes(TypedValueBinding binding, TypedValueSerializer typed)
{
    private readonly ConcurrentDictionary<Type, bool> _isLeftover = new();

    /// <returns>Null if the application writes no typed values.</returns>
    public static LeftoverTypes? Of(ExtendedActorSystem system) =>
        system.Settings.Setup.Get<SerializationSetup>().GetOrElse(null!)?.CreateSerializers(system)
            .SelectMany(details => details.UseFor).OfType<TypedValueBinding>().FirstOrDefault() is { } binding
            ? new LeftoverTypes(binding, binding.SerializerOf(system))
            : null;

    /// <param name="type">A type that Akka's JSON serializes.</param>
    public bool Has(Type type) =>
        _isLeftover.GetOrAdd(type, static (one, keys) => !keys.HasOtherKey(one), binding);

    /// <summary>Compares a value with what Akka's JSON has read from its bytes.</summary>
    /// <exception cref="SerializationException">They differ; the message names the member.</exception>
    public void RequireSame(object value, object? copy)
    {
        var type = value.GetType();
        if (!Has(type) || typed.DifferenceOf(value, copy) is not { } member) return;

        throw new SerializationException(
            $"A {type.Display()} has no stored name, so Akka's JSON serializes it, and {member} does not "
            + "surely come back from that. Add its assembly to the typed values, or store a record of your "
            + "own. If only its public members matter, bind the type to json.");
    }
}
