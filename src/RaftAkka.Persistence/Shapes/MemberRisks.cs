using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>Finds the risks caused by a member that one release stores and another lacks.</summary>
internal static class MemberRisks
{
    private static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="type">The owner of the members.</param>
    /// <param name="isTyped">Whether the typed-value serializer reads it, as opposed to Akka's JSON.</param>
    /// <param name="isWritten">Whether this release also writes with that serializer.</param>
    public static IEnumerable<TypeRisk> Of(TypeHistory type, bool isTyped, bool isWritten)
    {
        if (!HasMembers(type.Today) || !type.Earlier.Any(HasMembers)) return [];

        var own = (type.Today.Members ?? []).Where(one => one.Library is null);
        return own
            .Select(one => OfChangedDefault(type, one) ?? OfNewMember(type, one) ?? OfVarying(type, one))
            .OfType<TypeRisk>().Concat(isWritten ? OfRemovedMembers(type, isTyped) : []);
    }

    public static string Show(JsonElement outline) => JsonSerializer.Serialize(outline, Readable);

    private static bool HasMembers(TypeShape type) => type.Kind is TypeKind.Object or TypeKind.Converted;

    private static TypeRisk? OfChangedDefault(TypeHistory type, MemberShape member)
    {
        var values = type.Members[member.Name];
        var earlier = type.Ran.Zip(values.Ran, (owner, value) => (owner?.Find(member)?.Default, Type: value))
            .Where(one => one.Default is { ValueKind: not JsonValueKind.Undefined })
            .Select(one => (Default: one.Default!.Value, one.Type)).ToList();
        if (earlier is [] || earlier.Exists(old => ValueOutline.Agree(old.Default, member.Default)
                || IsSameEnumValue($"{old.Default}", old.Type!, $"{member.Default}", values.Today)))
            return null;

        var name = $"{type.Today.Name}.{member.Name}";
        var (before, now) = (Show(earlier[^1].Default), Show(member.Default));
        return WhereMissing(
            member, $"{name}={now}",
            $"{name} was read as {before} where it is not stored, and this release would read it as {now}. "
            + $"Keep {before} as its default, and pass the new value where you create the object.");
    }

    // Two names are the same enum value if they are aliases with the same number today, or if the value was
    // renamed: it kept its number, and neither version has both names.
    private static bool IsSameEnumValue(string before, TypeShape old, string now, TypeShape today) =>
        old.Numbers is not null && today.Numbers is not null && NumberOf(now, today) is { } number
        && (today.Numbers.TryGetValue(before, out var kept)
            ? kept == number
            : NumberOf(before, old) == number && !old.Numbers.ContainsKey(now));

    private static decimal? NumberOf(string text, TypeShape type) =>
        type.Numbers!.TryGetValue(text, out var number)
        || decimal.TryParse(text, CultureInfo.InvariantCulture, out number)
            ? number
            : null;

    private static TypeRisk? OfNewMember(TypeHistory type, MemberShape member)
    {
        if (type.Earlier.Any(old => old.Covers(member))) return null;

        var name = $"{type.Today.Name}.{member.Name}";
        if (member.IgnoredDefault.ValueKind != JsonValueKind.Undefined)
        {
            var (declared, read) = (Show(member.IgnoredDefault), Show(member.Default));
            return WhereMissing(
                member, $"{name}={read}",
                $"{name} is new, and has the default {declared}. Akka's JSON ignores the default of a "
                + $"parameter, and would read {read} where the member is not stored. Make {read} the "
                + "default, or make the member a property with an initializer and [DefaultValue].");
        }

        return !member.LacksDefault ? null : WhereMissing(
            member, $"{name} without default",
            $"{name} is new and has no default, so nothing says what it is in older values. Give it a "
            + "default, such as = null or = 0, and do not make it required.");
    }

    // Reports a default that varies between reads, unless an earlier default is unknown and may have varied
    // too.
    private static TypeRisk? OfVarying(TypeHistory type, MemberShape member)
    {
        if (!member.HasVaryingDefault || type.Earlier.Any(old => old.Covers(member)
                && old.Find(member) is null or { Default.ValueKind: JsonValueKind.Undefined }))
            return null;

        var name = $"{type.Today.Name}.{member.Name}";
        return WhereMissing(
            member, $"{name} varies",
            $"The default of {name} comes from a clock, random numbers, the host or a mutable static field. "
            + "Where the member is not stored, each read may give it another value. Give it a constant "
            + "default, such as = null, and pass the value where you create the object.");
    }

    private static TypeRisk WhereMissing(MemberShape member, string subject, string text) => new(
        subject, text,
        MayAffect: writer => writer.Find(member) is not { MayBeOmitted: false },
        Affects: part => part.Lacks(member));

    // Compares only with the previous release, the only one that runs during the rollout or after a rollback.
    private static IEnumerable<TypeRisk> OfRemovedMembers(TypeHistory type, bool isTyped)
    {
        // A static instance is stored by its name, and not by its members.
        if (type.Today is not { Kind: TypeKind.Object, Instances: null } today
            || type.Ran[^1] is not { Kind: TypeKind.Object, Members: { } members } newest)
            return [];

        // Typed values refuse an unknown member, so the previous release cannot silently misread a class that
        // has a new mandatory member.
        if (isTyped && today.Members?.Any(one => one.LacksDefault && !newest.Covers(one)) == true) return [];

        return
            from member in members
            where member is { MayBeRemoved: false, Library: null } && !today.Covers(member)
            let name = $"{today.Name}.{member.Name}"
            select new TypeRisk(
                $"{name} removed",
                $"This release no longer stores {name}, but the previous release uses it. That release would "
                + "read new values with the member's default, during the rollout and after a rollback. First "
                + "deploy a release that marks the member [Obsolete] and no longer uses it. If you have "
                + "renamed the member, keep its stored name with an attribute.",
                MayAffect: _ => true, Affects: null);
    }
}
