using System.Collections.Concurrent;
using System.Reflection;
using Akka.Actor;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// An entity's <c>Sender</c> is a proxy that equals Akka's reference, but is another object. That would break
/// a class that compares actors with <c>==</c>, so such a class keeps Akka's reference where it can.
/// </summary>
internal static class SenderIdentity
{
    private const BindingFlags Declared = Types.Own | Types.Statics;

    private static readonly ConcurrentDictionary<Type, bool> ByEntityClass = new();

    public static bool MattersTo(Type entity) => ByEntityClass.GetOrAdd(entity, ComparesActors);

    // The code of lambdas and of async methods is in nested types.
    private static bool ComparesActors(Type entity)
    {
        var classes = entity.WithBases().TakeWhile(type => !type.IsMadeFrom(typeof(PersistentEntity<>)));
        return Types.Walk(classes, type => type.GetNestedTypes(Declared))
            .SelectMany(type => type.GetMembers(Declared).OfType<MethodBase>())
            .SelectMany(MethodBodies.ComparedTypesOf)
            .Any(typeof(IActorRef).IsAssignableFrom);
    }
}
