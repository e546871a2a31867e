using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using Akka.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>Finds the members of a command that have a value, but that its serializer leaves out.</summary>
internal static class IgnoredMembers
{
    private const int PartsMax = 1_000;

    private static readonly ConcurrentDictionary<Type, MemberInfo[]> ByType = new();

    public static bool HasIgnoredParts(Type command) => MembersOf(command) is not []
        || ShapeCatalog.Foreign.Of(command).Parts.Any(part => MembersOf(part.Type) is not []);

    // Whether an attribute tells Json.NET to ignore the member.
    private static bool IsMarked(MemberInfo member) =>
        member.GetCustomAttributes(inherit: true).Any(mark => mark
            is Newtonsoft.Json.JsonIgnoreAttribute or NonSerializedAttribute or IgnoreDataMemberAttribute);

    private static MemberInfo[] MembersOf(Type type) => ByType.GetOrAdd(type, static one =>
        [.. one.GetMembers(BindingFlags.Public | BindingFlags.Instance).Where(IsIgnoredData)]);

    private static bool IsIgnoredData(MemberInfo member) =>
        (member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always }
            || IsMarked(member))
        && (member is PropertyInfo { CanRead: true, CanWrite: true }
            || Immutability.FieldsOf(member.DeclaringType!).Select(MemberFinder.NameOf)
                .Contains(member.Name));

    private static IEnumerable<(MemberInfo Member, object Value)> SetMembersOf(object command) =>
        from part in Types.Walk([command], PartsOf, Types.ByReference).Take(PartsMax)
        from member in MembersOf(part.GetType())
        let value = member is FieldInfo field ? field.GetValue(part) : ((PropertyInfo)member).GetValue(part)
        where value is not null && !value.Equals(value.GetType().Zero())
        select (member, value);

    private static IEnumerable<object> PartsOf(object value) =>
        ObjectParts.IsPlain(value) ? [] : ObjectParts.Of(value, PartsMax)?.OfType<object>() ?? [];

    // Tests a real round trip, because each serializer obeys different attributes, and an initializer may
    // restore the value.
    public static MemberInfo? FindLost(object command, Serialization serialization)
    {
        var sent = SetMembersOf(command).ToList();
        if (sent is []) return null;

        var serializer = serialization.FindSerializerFor(command);
        var manifest = Serialization.ManifestFor(serializer, command) ?? "";
        var copy = serialization
            .Deserialize(serialization.Serialize(command), serializer.Identifier, manifest);
        var arrived = SetMembersOf(copy).ToLookup(one => one.Member, one => one.Value);
        return sent.Find(one => !arrived[one.Member].Any(value => AreSame(one.Value, value))).Member;

        static bool AreSame(object value, object copy) => value.GetType() == copy.GetType()
            && ValueDiff.AreSame(value, copy, ShapeCatalog.Foreign.Of(value.GetType()));
    }
}
