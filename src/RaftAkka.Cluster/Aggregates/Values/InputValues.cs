using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>Checks that what is sent to an aggregate can arrive whole. Thread-safe.</summary>
internal sealed class InputValues(ExtendedActorSystem system)
{
    private readonly ConcurrentDictionary<Type, bool> _hasIgnoredParts = new();

    public TypedValueSerializer Serializer { get; } =
        TypedValueSerializer.Of(system) is { Names.Options.ReadOnly: false } typed
            ? typed
            : throw new InvalidOperationException(
                "Aggregates need typed values. Call WithTypedValues in AddAkka, with the assemblies of your "
                + "commands and events, and without ReadOnly.");

    /// <exception cref="InvalidOperationException">A type is no typed value.</exception>
    public void RequireTypesOf(AggregateType type)
    {
        var requests = type.IsAsyncByInput.Keys.Where(input => input.Kind != InputKind.Message);
        foreach (var value in requests.Select(input => input.Input).Append(type.InitialState.GetType()))
            if (Serializer.Names.Of(value) is null)
                throw new InvalidOperationException(
                    $"{type.Class.Name} uses the {value.Display()}, which is no typed value: "
                    + Serializer.Names.WhyUnnamed(value));
    }

    /// <exception cref="SerializationException">An ignored member is set.</exception>
    public void RequireNoIgnoredValue(object input)
    {
        if (_hasIgnoredParts.GetOrAdd(input.GetType(), IgnoredMembers.HasIgnoredParts)
            && IgnoredMembers.FindLost(input, system.Serialization) is { } lost)
            throw new SerializationException(
                $"{lost.DeclaringType!.Display()}.{lost.Name} has a value, but is ignored, so the handler "
                + "would not get it. Remove the attribute, and give the HTTP body a record of its own.");
    }
}
