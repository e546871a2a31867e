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

    // Lambdas and async methods are in nested types. A helper or the state may do the comparison, too.
    private static bool ComparesActors(Type entity)
    {
        var classes = entity.WithBases().TakeWhile(type => !type.IsMadeFrom(typeof(PersistentEntity<>)))
            .ToList();
        var assemblies = classes.Concat(classes[^1].BaseType!.GenericTypeArguments)
            .Where(type => !type.IsOfDotNet()).Select(type => type.Assembly).ToHashSet();
        return Types.Walk(classes, type => UsedBy(type).Where(used => assemblies.Contains(used.Assembly)))
            .SelectMany(MethodsOf)
            .SelectMany(MethodBodies.ComparedTypesOf)
            .Any(typeof(IActorRef).IsAssignableFrom);
    }

    private static IEnumerable<Type> UsedBy(Type type) => MethodsOf(type)
        .SelectMany(MethodBodies.UsesOf)
        .Select(use => use.Member.DeclaringType?.Definition()).OfType<Type>()
        .Concat(type.GetNestedTypes(Declared));

    private static IEnumerable<MethodBase> MethodsOf(Type type) =>
        [.. type.GetMethods(Declared), .. type.GetConstructors(Declared)];
}
