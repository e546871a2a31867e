using System.Collections;
using System.Collections.ObjectModel;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using RaftAkka.Typed;
using RaftAkka.Typed.Code;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Rejects a state whose declared types would let a handler mutate it. Queries and snapshots read the state
/// concurrently with handlers, and a decision that is not stored must not change it.
/// </summary>
internal sealed class ImmutableState(Assembly[] own)
{
    private const int DepthMax = 100;

    // object and ValueType are listed only because they occur as base types.
    private static readonly Type[] ReadOnlyOfDotNet =
    [
        typeof(object), typeof(ValueType), typeof(string), typeof(Uri), typeof(Version), typeof(IPAddress),
        typeof(TimeZoneInfo), typeof(IReadOnlyList<>), typeof(IReadOnlyCollection<>), typeof(IReadOnlySet<>),
        typeof(IReadOnlyDictionary<,>), typeof(ReadOnlyCollection<>), typeof(ReadOnlyDictionary<,>),
        typeof(ReadOnlySet<>),
    ];

    private readonly HashSet<Type> _seen = [];

    /// <param name="aggregate">The class.</param>
    /// <param name="state">Its state.</param>
    /// <param name="application">Further assemblies whose private fields are checked.</param>
    /// <exception cref="InvalidOperationException">The message names the member and the fix.</exception>
    public static void Require(Type aggregate, Type state, IEnumerable<Assembly> application)
    {
        var check = new ImmutableState([state.Assembly, aggregate.Assembly, .. application]);
        if (check.FindFault(state, state.Display(), depth: 0) is { } fault)
            throw new InvalidOperationException(
                $"The state of {aggregate.Display()} must be immutable, but {fault}.");
    }

    private static bool IsMutableOfDotNet(Type type) => type switch
    {
        { IsArray: true } => true,
        { IsValueType: true } => type.IsMadeFrom(typeof(Memory<>), typeof(ArraySegment<>)),
        { Namespace: "System.Collections.Immutable" or "System.Collections.Frozen" } => type.IsNested,
        _ => !ReadOnlyOfDotNet.Contains(type.Definition()) && !type.IsAssignableTo(typeof(ITuple)),
    };

    private static bool HasSetter(PropertyInfo property) => property.SetMethod is { } setter
        && !setter.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit));

    private string? FindFault(Type type, string path, int depth)
    {
        if (type.IsEnum || depth > DepthMax || !_seen.Add(type)) return null;

        if (type == typeof(object) || type.WithBases().Any(one => one.IsOfDotNet() && IsMutableOfDotNet(one)))
            return $"{path} is a {type.Display()}. Use a record, an immutable collection such as "
                + "ImmutableList, or a read-only interface such as IReadOnlyList. If a private field holds "
                + "it and nothing changes it, mark that field with [AllowNonDeterministic]";

        var parts = type.GenericTypeArguments.Select(argument => (Type: argument, Path: $"{path}[]"));
        if (!type.IsOfDotNet())
        {
            if (FindOwnFault(type, path) is { } fault) return fault;

            parts = MembersOf(type).Select(member => (member.Type, $"{path}.{member.Name}"))
                .Concat(DerivedTypes.Of(type).Select(subtype => (subtype.Type, subtype.Type.Display())))
                .Concat(type.IsAssignableTo(typeof(IEnumerable)) ? parts : []);
        }

        return parts.Select(part => FindFault(part.Type, part.Path, depth + 1))
            .FirstOrDefault(fault => fault is not null);
    }

    // Writable fields are allowed in a struct, because a write changes only a copy.
    private string? FindOwnFault(Type type, string path)
    {
        var (members, ignored) = (MembersOf(type).ToList(), StoredNames.Ignored(type));
        if (!type.IsValueType && members.Find(member => member.IsWritable).Name is { } writable)
            return $"{path}.{writable} can be set. Use init in place of set, or make the field readonly. "
                + "If it is a private cache, mark the field with [AllowNonDeterministic]";

        return members.Find(member => ignored.Contains(member.Name)).Name is { } lost
            ? $"{path}.{lost} has [JsonIgnore], so a snapshot would change it. Remove the attribute, "
                + "or let the property compute its value, as in '=> default'"
            : null;
    }

    // An immutable type of a library may have private caches, so only its public members are checked. The
    // application must mark its own caches as exempt. The field of an F# record ends in @, and is never
    // readonly.
    private IEnumerable<(string Name, Type Type, bool IsWritable)> MembersOf(Type type) =>
        from field in Immutability.FieldsOf(type)
        let name = MemberFinder.NameOf(field).TrimEnd('@')
        let property = Array.Find(type.GetProperties(), one => Construction.AreAlike(one.Name, name))
        let assembly = field.DeclaringType!.Assembly
        let isVisible = field.IsPublic
            || ((own.Contains(assembly) || ApplicationBuild.IsProject(assembly))
                && !ReplayedCode.IsExempt(field) && !field.Name.EndsWith('@'))
        where isVisible || property is not null
        select isVisible
            ? (name, field.FieldType, !field.IsInitOnly)
            : (property.Name, property.PropertyType, HasSetter(property));
}
