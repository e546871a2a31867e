using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>What a reader gives a member that the stored bytes lack.</summary>
/// <param name="Outline">The <see cref="ValueOutline"/>; undefined if the value varies or is unknown.</param>
/// <param name="IsInvented">
/// Whether the member gets null or zero without its class declaring that default.
/// </param>
internal readonly record struct MissingValue(JsonElement Outline, bool IsInvented)
{
    /// <summary>Whether the value comes from a clock, random numbers, the host or a mutable field.</summary>
    public bool IsVarying { get; init; }

    /// <summary>
    /// The value that the typed-value serializer assigns. This runs a constructor of the owner.
    /// </summary>
    public static MissingValue Of(Shape owner, Slot member)
    {
        if (member.Json is { IsRequired: true }) return new(default, IsInvented: true);

        // A deserialization callback may set any member to any value.
        if (owner.Type.IsAssignableTo(typeof(IJsonOnDeserialized))) return default;

        var construction = owner.Construction;
        var constructor = construction.ConstructorFor(other => other != member);
        var parameters = constructor?.GetParameters() ?? [];
        var own = Array.Find(parameters, one => construction.MemberOf(one) == member);
        var samples = parameters.Where(one => one != own && !one.HasDefaultValue)
            .Select(one => (Member: construction.MemberOf(one)!, Value: SampleOf(one.ParameterType)))
            .Where(one => one is { Member: not null, Value: not null }).ToList();
        var source = member.Field ?? (MemberInfo)member.Json!.AttributeProvider!;
        return Of(owner.Type, source, own, member.Shape, () =>
        {
            var model = RuntimeHelpers.GetUninitializedObject(owner.Type);
            var hasRun = construction.RunOrDefault(constructor, model, samples);
            var value = member.GetFilled(model);
            return (value, hasRun || own is { HasDefaultValue: true } || !Equals(value, member.Type.Zero()));
        });
    }

    /// <summary>The value that any given serializer assigns.</summary>
    /// <param name="owner">The class that is read.</param>
    /// <param name="member">Its field or property.</param>
    /// <param name="parameter">The constructor's parameter for the member; null if there is none.</param>
    /// <param name="shape">The shape of the member's type.</param>
    /// <param name="read">Makes an owner without the member, and returns the member's value.</param>
    /// <param name="constructor">The constructor that the serializer calls, if that is known.</param>
    public static MissingValue Of(
        Type owner, MemberInfo member, ParameterInfo? parameter, Shape shape,
        Func<(object? Value, bool IsKnown)> read, ConstructorInfo? constructor = null)
    {
        // An F# option defaults to None: F# records cannot declare defaults, so options are how fields are
        // added.
        var lacksDefault = shape.Some is null
            && (parameter is { HasDefaultValue: false } || member.IsDefined(typeof(RequiredMemberAttribute)));
        try
        {
            var (value, isKnown) = read();
            if (!isKnown) return new(default, lacksDefault);

            var type = (member as FieldInfo)?.FieldType ?? ((PropertyInfo)member).PropertyType;
            var isInvented = Equals(value, type.Zero())
                && (lacksDefault || (value is null && parameter is null && ForbidsNull(member)));
            if (MayVary(owner, member, owner.GetConstructors(Types.Own)))
                return new(default, isInvented)
                {
                    // Report a varying value only if the constructor that actually ran produced it. Code in
                    // another constructor, or in a branch that did not run, proves nothing.
                    IsVarying = constructor is not null && !Equals(value, type.Zero())
                        && MayVary(owner, member, [constructor]),
                };

            // Read the value twice, because the code may hide a random source behind an interface, or behind
            // many calls.
            var outline = ValueOutline.Of(value, shape);
            var again = read().Value;
            var repeats = Equals(value, again) || ValueOutline.Agree(outline, ValueOutline.Of(again, shape));
            return new(repeats ? outline : default, isInvented) { IsVarying = !repeats };
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return new(default, lacksDefault);
        }
    }

    /// <summary>
    /// A sample argument for one of the constructor's other parameters; null if the type has no sample. Many
    /// constructors reject null and zero. Numbers are 100, so that a member computed as a percentage of the
    /// argument reveals that percentage. Stored outlines depend on these samples.
    /// </summary>
    public static object? SampleOf(Type type) =>
        type == typeof(string) ? "text"
        : type == typeof(Guid) ? Guid.AllBitsSet
        : !type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal
            ? Convert.ChangeType(100, type, CultureInfo.InvariantCulture)
        : null;

    private static bool ForbidsNull(MemberInfo member) => (member is FieldInfo field
        ? new NullabilityInfoContext().Create(field)
        : new NullabilityInfoContext().Create((PropertyInfo)member)).ReadState == NullabilityState.NotNull;

    private static bool MayVary(Type owner, MemberInfo member, ConstructorInfo[] all)
    {
        var code = (member as PropertyInfo)?.GetMethod ?? member;
        if (code is MethodInfo && Varies(code)) return true;

        // A record's copy constructor never runs here.
        var constructors = all.Where(one =>
            (one.GetParameters() is not [var copy] || copy.ParameterType != owner)
            && !MethodBodies.OnlyStores(one));
        return constructors.Any(constructor => Immutability.FieldsOf(owner)
            .Where(field => MethodBodies.Reaches(code, field.HasSameMetadataDefinitionAs))
            .Any(field => MethodBodies.InputsOf(field, constructor).Exists(Varies)));
    }

    private static bool Varies(MemberInfo input) => MethodBodies.Varies(input)
        || MethodBodies.Reaches(input, used => UsesTimeZone(used)
            || (used is FieldInfo { IsStatic: true, DeclaringType: { } type } field && !type.IsOfDotNet()
                && MethodBodies.SourcesOf(field, type).Exists(UsesTimeZone)));

    private static bool UsesTimeZone(MemberInfo used) =>
        (used.DeclaringType == typeof(DateTime) || used.DeclaringType == typeof(DateTimeOffset))
        && (used.Name is "ToLocalTime" or "ToUniversalTime" or "get_LocalDateTime" or "Parse" or "ParseExact"
            || (used.DeclaringType == typeof(DateTimeOffset) && used is MethodBase method
                && method.GetParameters() is [var only] && only.ParameterType == typeof(DateTime)));
}
