using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace RaftAkka.Typed;

/// <summary>The key under which one actor system binds the application's types to typed values.</summary>
/// <remarks>
/// For a type without a binding of its own, Akka asks each bound type whether it is assignable from that one.
/// This key answers for all types of the application. A list of them could not name generic types such as
/// <c>List&lt;Order&gt;</c>, and would beat the application's own binding of an interface. A binding of
/// <c>object</c> would also take the types of Akka and of other libraries.
/// </remarks>
internal sealed class TypedValueBinding(ValueNames names) : TypeDelegator(typeof(TypedValueSerializer))
{
    public const string Alias = "raft-typed-values";

    private ExtendedActorSystem? _system;
    private TypedValueSerializer? _serializer;
    private Type[]? _boundBySetup;

    /// <summary>Akka asks again whenever an extension adds settings, and then gets the same one.</summary>
    public TypedValueSerializer SerializerOf(ExtendedActorSystem system)
    {
        if (_system != system)
            (_serializer, _boundBySetup, _system) = (new TypedValueSerializer(system, names), null, system);
        return _serializer!;
    }

    public override bool IsAssignableFrom([NotNullWhen(true)] Type? c) =>
        c is not null && c != typeof(object)
        && (names.IsOfApplication(c) || (names.IsOfDotNet(c) && FallsBackToJson(_system!)))
        && !HasOtherKey(c);

    /// <summary>Whether Akka, a library or the application has bound a type or one of its bases.</summary>
    public bool HasOtherKey(Type type) =>
        OtherKeys(_system!).Any(key => key != typeof(object) && key.IsAssignableFrom(type));

    // Akka's JSON changes many values of .NET, such as an id in a List<object>, or the order of a stack. An
    // application that has bound object to another serializer has chosen that one for them.
    private static bool FallsBackToJson(ExtendedActorSystem system)
    {
        try
        {
            // If object has no binding, Akka asks this key about it, too.
            return system.Serialization.FindSerializerForType(typeof(object)) is NewtonSoftJsonSerializer;
        }
        catch (SerializationException)
        {
            return false;   // The application has turned the fallback off.
        }
    }

    // Extensions add bindings to the settings while the system runs.
    private IEnumerable<Type> OtherKeys(ExtendedActorSystem system)
    {
        _boundBySetup ??=
        [
            .. system.Settings.Setup.Get<SerializationSetup>().Value.CreateSerializers(system)
                .SelectMany(details => details.UseFor).Where(key => key is not TypedValueBinding),
        ];
        return system.Settings.Config.GetConfig("akka.actor.serialization-bindings").AsEnumerable()
            .Select(binding => GetType(binding.Key)).OfType<Type>().Concat(_boundBySetup);
    }
}
