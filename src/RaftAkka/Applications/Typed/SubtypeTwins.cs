using Akka.Actor;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Finds subtypes that have one name within a member of their base type, such as <c>User.Created</c> and
/// <c>Group.Created</c>. An application may never store such a member, so they do not stop its start.
/// Nor do the cases of an F# union that have one name.
/// </summary>
internal static class SubtypeTwins
{
    public static void Warn(ValueNames names, ActorSystem system)
    {
        foreach (var text in Among(names.OwnTypes).Concat(names.OwnTypes.SelectMany(AmongCases)))
            system.Log.Warning(LogId.SubtypesShareName, "raft {0}: {1}", system.Name, text);
    }

    /// <summary>A warning for each name that one of these types shares with another.</summary>
    public static IEnumerable<string> Among(IEnumerable<Type> types)
    {
        var values = types.ToHashSet();
        var parents = values.SelectMany(type => type.WithBases().Skip(1).Concat(type.GetInterfaces()))
            .Distinct().Where(parent => !parent.IsOfDotNet());
        var found =
            from parent in parents
            from same in DerivedTypes.Twins(parent)
            let twins = same.Select(Types.Definition).ToList()
            where twins.Exists(values.Contains)
            let names = twins.Select(type => type.FullName).Order(StringComparer.Ordinal)
            select (Parent: parent, Name: same.Key, Twins: string.Join(" and ", names));
        return found.DistinctBy(one => one.Twins).Select(one => Describe(one.Parent, one.Name, one.Twins));
    }

    private static IEnumerable<string> AmongCases(Type type) => FSharpUnion.Twins(type).Select(same =>
        $"The cases {string.Join(" and ", same)} of {type.Display()} have the same stored name '{same.Key}'. "
        + "Their attributes are ignored, so a stored case may read as the other, or be refused. Give the "
        + "newer case another name.");

    private static string Describe(Type parent, string name, string twins) =>
        $"{twins} have the same stored name '{name}' as subtypes of {parent.Display()}. A member or "
        + "collection of that type cannot tell them apart, even in events that are already stored. Give the "
        + "newer type a [StoredName] without a dot. If it is already stored as an event of its own, keep "
        + $"that name with [StoredName], and give it another with [JsonDerivedType] on {parent.Display()}. "
        + "Leave out types that are no data with TypedValueOptions.Includes.";
}
