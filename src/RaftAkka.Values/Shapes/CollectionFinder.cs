using System.Collections;
using System.Reflection;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Finds out how to rebuild a collection outside .NET from its items, if its fields cannot be stored: a hash
/// table, whose buckets only fit one process, a collection with a comparer, and those of F#.
/// </summary>
internal sealed class CollectionFinder(Type type, Slot[] members)
{
    private const int UsesMax = 2000;

    /// <summary>Whether the type holds items, and hashes keys whose hash codes differ by process.</summary>
    public bool HasBuckets() => members.Select(one => one.Type).Append(type).Any(IsSequence)
        && type.GetMethods().Any(method => IsOwnCode(method)
            && method.GetParameters() is [{ ParameterType: var key }, ..] && MayBeKey(key)
            && UsesOf(method).Any(use => use.Member.DeclaringType == typeof(HashCode)
                || (use.Member.Name == nameof(GetHashCode) && !HasStableHash(use.Member.DeclaringType!))));

    /// <summary>Null if the fields can be stored, or if no method adds the items.</summary>
    public Container? Find(bool hasBuckets)
    {
        var isHashed = hasBuckets || members.Any(one => one.Type.IsMadeFrom(typeof(IEqualityComparer<>)));
        if (!(isHashed || type.IsOfFSharp() || members.Any(one => one.Type.IsMadeFrom(typeof(IComparer<>))))
            || type.IsAbstract || type.ArgumentsAs(typeof(IEnumerable<>)) is not [var item])
            return null;

        var isPair = item.IsMadeFrom(typeof(KeyValuePair<,>), typeof(ValueTuple<,>));
        var create = Array.Find(type.GetConstructors(), one => one.GetParameters().All(at => at.IsOptional));
        var empty = type.GetMember("Empty", Types.Statics).FirstOrDefault();
        var add = type.GetMethods().Where(one => one.Name is "Add" or "Put" or "Set" or "set_Item" or "Cons")
            .Where(one => create is not null || (empty is not null && one.ReturnType == type))
            .FirstOrDefault(one => one.IsStatic ? Takes(one, item, type)
                : Takes(one, item) || (isPair && Takes(one, item.GenericTypeArguments)));

        // A mere sequence may show only a part of its data, such as the keys without their counts.
        var isWhole = isPair || type.ArgumentsAs(typeof(ICollection<>), typeof(IReadOnlyCollection<>)) is [_];
        if (add is null || !isWhole) return null;

        var (uses, takesItem) = (UsesOf(add), Takes(add, item));
        return new Container(type, item, IsOrdered: !isHashed || type.ArgumentsAs(typeof(IList<>)) is [_])
        {
            Build = (items, comparer) => (add.IsStatic ? Enumerable.Reverse(items) : items).Aggregate(
                create?.Invoke([.. create.GetParameters().Select(
                    one => one.ParameterType.IsInstanceOfType(comparer) ? comparer : Type.Missing)])
                    ?? (empty as FieldInfo)?.GetValue(null) ?? ((PropertyInfo)empty!).GetValue(null)!,
                (all, one) => Add(all, one) is { } next && type.IsInstanceOfType(next) ? next : all),
            Extras = type.IsOfFSharp() ? [] : Array.FindAll(members, IsExtra),
        };

        object? Add(object all, object? one) => add.Invoke(all, add.IsStatic ? [one, all]
            : takesItem ? [one] : [.. Immutability.FieldsOf(item).Select(half => half.GetValue(one))]);

        // Adding the items fills the buckets and sets private counters. Any other field may be data.
        bool IsExtra(Slot one) => !(IsSequence(one.Type) || Scalar.Of(one.Type) is not null
                || MemberFinder.CanSeeInto(one.Type))
            || type.GetProperties().Any(shown => Construction.AreAlike(shown.Name, one.Name))
            || !uses.Any(use => use.Member is FieldInfo used && MemberFinder.NameOf(used) == one.Name
                && (use.IsStore || one.IsAmbient || Scalar.Of(one.Type) is null));
    }

    // A tuple is the key of a generic table only as its type argument.
    private bool MayBeKey(Type key) => !HasStableHash(key) && !key.IsAssignableFrom(type) && !IsSequence(key)
        && !key.IsAssignableTo(typeof(Delegate)) && (key.GetInterface("ITuple") is null
            || !type.IsGenericType || type.GenericTypeArguments.Contains(key));

    private static bool IsSequence(Type of) => of != typeof(string) && of.IsAssignableTo(typeof(IEnumerable));

    private static bool Takes(MethodInfo method, params Type[] all) => !method.ContainsGenericParameters
        && method.GetParameters().Select(one => one.ParameterType).SequenceEqual(all);

    private bool HasStableHash(Type key) => key.IsValueType && (Scalar.Of(key) is not null
        || (!key.IsOfDotNet() && Immutability.FieldsOf(key).All(one => HasStableHash(one.FieldType))
            && UsesOf(key.GetMethod(nameof(GetHashCode), [])!)
                .All(use => use.Member.DeclaringType != typeof(HashCode))));

    private bool IsOwnCode(MethodBase method) => method.DeclaringType?.IsOfDotNet() == false
        && method.Name is not (nameof(Equals) or nameof(GetHashCode))
        && (type.IsAssignableTo(method.DeclaringType) || method is { IsStatic: true, IsSpecialName: false });

    private List<(MemberInfo Member, bool IsStore)> UsesOf(MethodBase first) => Types.Walk(
        MethodBodies.UsesOf(first),
        use => use.Member is MethodBase called && IsOwnCode(called) ? MethodBodies.UsesOf(called) : [])
        .Take(UsesMax).ToList();
}
