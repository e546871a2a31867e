using System.Reflection;
using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Serialization;
using RaftAkka.Hosting.AkkaInternals;
using RaftAkka.Typed;

namespace RaftAkka.Hosting;

/// <summary>Makes typed values the serializer of an application.</summary>
public static class TypedValueHosting
{
    /// <summary>
    /// Stores and sends the types of these assemblies as typed values: events, snapshots, reminders and
    /// messages. An application that already runs deploys <see cref="TypedValueOptions.ReadOnly"/> first.
    /// </summary>
    /// <exception cref="InvalidOperationException">Two types have the same stored name.</exception>
    public static AkkaConfigurationBuilder WithTypedValues(
        this AkkaConfigurationBuilder builder, params Assembly[] assemblies) =>
        builder.WithTypedValues(new TypedValueOptions(assemblies));

    /// <summary>Stores and sends the application's types as typed values. Call it once.</summary>
    /// <exception cref="InvalidOperationException">Two types have the same stored name.</exception>
    public static AkkaConfigurationBuilder WithTypedValues(
        this AkkaConfigurationBuilder builder, TypedValueOptions options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        if (BuilderSetups.Find<HasTypedValues>(builder).Any())
            throw new InvalidOperationException(
                "WithTypedValues was called twice. Call it once, with all assemblies.");

        var names = new ValueNames(options);
        var ownJson = BuilderSetups.Find<NewtonSoftJsonSerializerSetup>(builder).LastOrDefault();
        BuilderSetups.Remove<NewtonSoftJsonSerializerSetup>(builder);
        builder.AddSetup(RenamedClassBinder.Setup(names, ownJson)).AddSetup(new HasTypedValues());
        builder.StartActors((system, _) => SubtypeTwins.Warn(names, system));

        var binding = new TypedValueBinding(names);
        Type[] bound = options.ReadOnly ? [] : [binding];
        return builder.WithCustomSerializer(TypedValueBinding.Alias, bound, system =>
            BuilderSetups.Find<SerializationSetup>(builder).Any()
                ? throw new InvalidOperationException(
                    "Akka.Hosting would drop your SerializationSetup, because WithTypedValues adds a "
                    + "serializer. Add your serializers with WithCustomSerializer.")
                : binding.SerializerOf(system));
    }

    private sealed class HasTypedValues : Setup;
}
