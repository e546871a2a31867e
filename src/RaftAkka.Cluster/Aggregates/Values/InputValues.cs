using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>Checks that the values of aggregates survive serialization intact. Thread-safe.</summary>
internal sealed class InputValues(ExtendedActorSystem system)
{
    private readonly ConcurrentDictionary<Type, bool> _hasIgnoredParts = new();

    public TypedValueSerializer Serializer { get; } =
        TypedValueSerializer.Of(system) is { Names.Options.ReadOnly: false } typed
            ? typed
            : throw new InvalidOperationException(
                "Aggregates need typed values. Call WithTypedValues in AddAkka, with the assemblies of your "
                + "commands and events, and without ReadOnly.");

    /// <summary>
    /// Serializes a value for another instance. Without Akka's transport information, a reference to the
    /// sender of an <c>Ask</c> would lack this instance's address, and resolve to an unrelated <c>Ask</c>
    /// there.
    /// </summary>
    public byte[] ToBinary(object value) => Serialization.WithTransport(
        system, (Serializer, value), static of => of.Serializer.ToBinary(of.value));

    /// <exception cref="InvalidOperationException">
    /// A type is not a typed value, or the replay is not deterministic.
    /// </exception>
    public void RequireTypesOf(AggregateType type)
    {
        ReplayCheck.Require(type, Serializer.Names.Options.Assemblies);
        var requests = type.IsAsyncByInput.Keys.Where(input => input.Kind != InputKind.Message);
        foreach (var value in requests.Select(input => input.Input).Append(type.SampleState.GetType()))
            if (Serializer.Names.Of(value) is null)
                throw new InvalidOperationException(
                    $"{type.Class.Display()} uses the {value.Display()}, which is no typed value: "
                    + Serializer.Names.WhyUnnamed(value));

        if (Serializer.DifferenceOf(type.SampleState, type.Sample().InitialState) is { } member)
            throw new InvalidOperationException(
                $"The initial state of {type.Class.Display()} has another {member} each time, so a replay "
                + "would give another state. Begin with a constant, and store a time or a new id in an "
                + "event.");
    }

    /// <exception cref="SerializationException">An ignored member is set.</exception>
    public void RequireNoIgnoredValue(object input)
    {
        if (_hasIgnoredParts.GetOrAdd(input.GetType(), IgnoredMembers.HasIgnoredParts)
            && IgnoredMembers.FindLost(input, system.Serialization) is { } lost)
            throw new SerializationException(
                $"{lost.DeclaringType!.Display()}.{lost.Name} has a value, but is ignored, so it would "
                + "be lost. Remove the attribute. To hide it from HTTP, give the body a record of its own.");
    }
}
