using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Serialization;

namespace RaftAkka.Typed;

/// <summary>
/// Makes typed values the serializer of an application's events, snapshots, reminders and messages. A value
/// then comes back exactly, also in another version of the application, or is refused by its member's name.
/// </summary>
/// <remarks>
/// The serializer takes the classes, structs and enums of the assemblies, the scalars of .NET, and the
/// collections, arrays and tuples of both. Exceptions, and types with a binding, keep their serializer.
/// </remarks>
public sealed class TypedValueOptions
{
    /// <param name="assemblies">The assemblies that declare the application's types.</param>
    /// <exception cref="ArgumentException">There is none.</exception>
    public TypedValueOptions(params Assembly[] assemblies)
    {
        ArgumentNullException.ThrowIfNull(assemblies);
        if (assemblies is [] || assemblies.Any(one => one is null))
            throw new ArgumentException(
                "Typed values need the assemblies of your events, such as typeof(Order).Assembly.",
                nameof(assemblies));

        Assemblies = [.. assemblies.Distinct()];
    }

    /// <summary>The assemblies that declare the application's types.</summary>
    public IReadOnlyList<Assembly> Assemblies { get; }

    /// <summary>Which types of the assemblies are typed values. By default, all are.</summary>
    public Func<Type, bool>? Includes { get; init; }

    /// <summary>
    /// Whether this copy reads typed values, but still writes with its earlier serializer. A running
    /// application deploys this first, because a copy without typed values cannot read them.
    /// </summary>
    public bool ReadOnly { get; init; }

    /// <summary>
    /// The converters that write and read members of other libraries' types; none by default. A member
    /// keeps a converter from outside .NET that an attribute gives it. Values that were stored before a
    /// converter was added still read without it. Among both lists, only one converter may take a type, or
    /// its converted values are refused. The options that a converter gets have no other listed converter.
    /// </summary>
    /// <exception cref="ArgumentException">The list or a converter is null.</exception>
    public IReadOnlyList<JsonConverter> Converters { get; init => field = CopyOf(value); } = [];

    /// <summary>
    /// Converters that read what they have written as <see cref="Converters"/>, but write nothing. An
    /// instance without a converter refuses its values. So a running application deploys a new converter
    /// here first, and keeps a retired one here.
    /// </summary>
    /// <exception cref="ArgumentException">The list or a converter is null.</exception>
    public IReadOnlyList<JsonConverter> ReadOnlyConverters { get; init => field = CopyOf(value); } = [];

    /// <summary>
    /// The setup for an actor system without Akka.Hosting. It has a <see cref="SerializationSetup"/> and a
    /// <see cref="NewtonSoftJsonSerializerSetup"/>, and a system can only have one of each.
    /// </summary>
    /// <exception cref="InvalidOperationException">Two types have the same stored name.</exception>
    public ActorSystemSetup ToSetup()
    {
        var names = new ValueNames(this);
        var bindings = new ConditionalWeakTable<ExtendedActorSystem, TypedValueBinding>();
        return ActorSystemSetup.Create(
            RenamedClassBinder.Setup(names, own: null),
            SerializationSetup.Create(system =>
            {
                var binding = bindings.GetValue(system, Bind);
                var (serializer, alias) = (binding.SerializerOf(system), TypedValueBinding.Alias);
                return [SerializerDetails.Create(alias, serializer, ReadOnly ? [] : [binding])];
            }));

        // A setup has no later moment in the start. Akka's loggers do not run yet, so it prints the warnings.
        TypedValueBinding Bind(ExtendedActorSystem system)
        {
            SubtypeTwins.Warn(names, system);
            return new TypedValueBinding(names);
        }
    }

    private static JsonConverter[] CopyOf(IReadOnlyList<JsonConverter> value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return value.Any(one => one is null)
            ? throw new ArgumentException("A converter of the typed values is null.", nameof(value))
            : [.. value];
    }
}
