using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>Finds the member for each name under which some version of a type may have stored it.</summary>
internal static class StoredNames
{
    /// <summary>The key of the member with <see cref="JsonExtensionDataAttribute"/>.</summary>
    public const string Others = "\0";

    /// <summary>Null stands for an ignored member. Plain JSON prefers properties to fields.</summary>
    public static Dictionary<string, Slot?> Of(Shape shape, bool isPlain)
    {
        var byIgnored = ByIgnored(shape.Type);
        var properties = (shape.Contract?.Properties ?? [])
            .Where(json => json is not { Get: null, Set: null })
            .Select(json => (json.Name, SlotOf(shape, json.AttributeProvider as MemberInfo, json, isPlain)))
            .Concat(byIgnored[false].OfType<PropertyInfo>()
                .Select(one => (NameOf(one), SlotOf(shape, one, json: null, isPlain))));
        var fields = shape.Members.Where(one => !one.IsSurrogate).Select(one => (one.StoredName, one));
        List<(string Name, Slot? Slot)> all = [.. isPlain ? properties : [], .. fields, .. properties];
        var alike = all.Concat(byIgnored[true].Select(one => (Name: NameOf(one), Slot: (Slot?)null)))
            .SelectMany(one => Spellings(one.Name).Select(name => (Name: name, one.Slot)));

        // The extension data takes every name that System.Text.Json does not know.
        var others = all.Find(one => isPlain && one.Slot?.Json?.IsExtensionData == true).Slot;
        var comparer = isPlain && shape.Catalog.Options!.PropertyNameCaseInsensitive
            ? StringComparer.OrdinalIgnoreCase : null;
        var policy = isPlain && others is null ? shape.Catalog.Options!.PropertyNamingPolicy : null;
        var converted = policy is null ? [] : byIgnored[true].Select(one => policy.ConvertName(one.Name));
        return all.Concat(alike).Concat(converted.Select(name => (Name: name, Slot: (Slot?)null)))
            .Where(one => !isPlain || one.Slot is null || one.Slot.Json?.Name == one.Name
                || (others is null && !one.Slot.IsComputed))
            .Select(one => others is not null && one.Slot == others ? (Name: Others, Slot: others) : one)
            .DistinctBy(one => one.Name, comparer).ToDictionary(comparer);
    }

    public static string[] Ignored(Type type) => [.. ByIgnored(type)[true].Select(one => one.Name)];

    /// <summary>
    /// The known name that differs from a stored one only in capitals, as <c>CustomerId</c> does from
    /// <c>CustomerID</c>. Null unless exactly one member has such a name, and if there is extension data.
    /// </summary>
    public static string? InOtherCapitals(Dictionary<string, Slot?> names, string stored) =>
        !names.ContainsKey(Others) && names.Where(one => Construction.AreAlike(one.Key, stored))
            .DistinctBy(one => one.Value?.Holder.Name).ToList() is [var only]
            ? only.Key
            : null;

    private static ILookup<bool, MemberInfo> ByIgnored(Type owner) =>
        owner.WithBases().SelectMany(type => type.GetMembers(Types.Own)).ToLookup(one =>
            one.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always });

    private static string[] Spellings(string name) => name.TrimStart('_') is [var first, .. var rest]
        && char.ToLowerInvariant(first) + rest is var lower
        ? [name, char.ToUpperInvariant(first) + rest, lower, '_' + lower]
        : [];

    private static string NameOf(MemberInfo member) =>
        member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? member.Name;

    private static Slot? SlotOf(Shape owner, MemberInfo? source, JsonPropertyInfo? json, bool isPlain)
    {
        var (property, name) = (source as PropertyInfo, source?.Name ?? json!.Name);
        var (getter, type) = (property?.GetMethod ?? source, json?.PropertyType ?? property!.PropertyType);
        var set = json is { AssociatedParameter: null, Set: not null } ? json.Set
            : property?.CanWrite == true && json?.AssociatedParameter?.IsMemberInitializer != false
                ? property.SetValue
                : null;
        var isGetOnly = set is null && json?.AssociatedParameter is null;
        var read = Array.FindAll(owner.Members, one => MethodBodies.Reaches(getter, one.IsField));
        var field = Array.Find(read, one => Construction.AreAlike(one.Name, name) && one.Fits(type))
            ?? Array.Find(read, one => json is not null && one.Json == json && !one.IsCache)
            ?? (!isGetOnly && read is [{ Json: null, Shape.Scalar: not null } only] ? only : null);
        if (isGetOnly && field is not null && !type.IsAssignableFrom(field.Type)) return field;

        // A getter such as "NextId => ++_last" must not be called, nor a setter that reads a clock.
        var isPure = !read.Any(one => one.IsCache) && !MethodBodies.IsAmbient(getter);
        var isChecked = isPure && MethodBodies.Reaches(getter, used => used is FieldInfo);
        var showsHidden = read.Any(one => one.Json is null);

        // Release 0.1.1 did not mark computed properties in plain JSON, so only some can be compared.
        var isTelling = isChecked && (showsHidden
            || (Scalar.Of(Nullable.GetUnderlyingType(type) ?? type) is not null
                && !MethodBodies.MayVary(getter)
                && !owner.Parts.Append(owner).Any(one => one.HasIgnoredFields)));
        var mayDiffer = isPlain && json is not null && isGetOnly && field is null && !isTelling;

        // No release marks the property of a cache, or those of .NET's types.
        if (mayDiffer && (owner.Type.IsOfDotNet() || owner.Members.Any(one => one.Json == json))) return null;

        return new(owner.Catalog, isGetOnly ? field?.Type ?? type : type)
        {
            Name = name,
            StoredName = name,
            Get = one => json is null ? property!.GetValue(one) : json.Get!(one),
            Set = field is not null && MethodBodies.IsAmbient(property?.SetMethod) ? null : set,
            Json = json,
            Behind = field,
            IsChecked = isChecked,
            MayDiffer = mayDiffer,
            IsAutomatic = !isGetOnly && field?.Type == type && (source is FieldInfo
                || property?.GetAccessors(nonPublic: true)
                    .All(one => one.IsDefined(typeof(CompilerGeneratedAttribute))) == true),
            IsFilled = set is null && (field is not null ? !field.IsSetByJson
                : (isPure && showsHidden)
                    || (owner.HasIgnoredFields && type.ArgumentsAs(typeof(ICollection<>)) is not null)),
        };
    }
}
