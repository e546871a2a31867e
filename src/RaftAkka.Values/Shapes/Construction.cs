using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Values = System.Collections.Generic.List<(RaftAkka.Typed.Shapes.Slot Member, object? Value)>;

namespace RaftAkka.Typed.Shapes;

/// <summary>Which changes of a type a reader accepts.</summary>
internal enum ReadRules
{
    Present,

    /// <summary>
    /// The rules of release 0.3.0: a string may lose its leading zeros or its spaces, white space after enum
    /// flags does not encode a number, names that differ in case are different members, and every absent
    /// member of a struct is zero.
    /// </summary>
    Release030,
}

/// <summary>
/// The kind of value being read, and the rules for it. Validation in constructors and setters is enforced
/// only for a new request.
/// </summary>
internal readonly record struct ReadGoal(
    ValueRole Role, bool Validates = false, ReadRules Rules = ReadRules.Present)
{
    /// <summary>
    /// Whether to drop members that the type lacks. Only for values that are never stored again.
    /// </summary>
    public bool SkipsUnknownMembers { get; init; } = Role == ValueRole.Reply;
}

/// <summary>How an object was read.</summary>
/// <param name="IsPlain">Whether it comes from plain JSON, whose constructor takes the values.</param>
/// <param name="IsMade">Whether a constructor has already run.</param>
/// <param name="IsShared">Whether it refers to an earlier object, which may still be incomplete.</param>
/// <param name="HasStructMark">Whether its writer has checked what a struct's absent members get.</param>
internal readonly record struct Origin(bool IsPlain, bool IsMade, bool IsShared, bool HasStructMark);

/// <summary>
/// Builds an object from the values that any version of its type has stored. Constructors and setters run
/// first. If a getter then does not return the stored value, the value is written directly to its field, or
/// the read fails.
/// </summary>
internal sealed class Construction
{
    private readonly Shape _shape;
    private readonly ConstructorInfo[] _constructors;
    private readonly ConstructorInfo? _plain;
    private readonly bool _plainOnlyStores;
    private readonly ConcurrentDictionary<(Slot, ConstructorInfo?), (List<MemberInfo>, bool)> _inputs = new();
    private Dictionary<Slot, object?>? _defaults;

    public Construction(Shape shape)
    {
        _shape = shape;
        var all = shape.Type.GetConstructors(Types.Own)
            .Where(one =>
                one.IsPublic || one.GetParameters() is not [var copy] || copy.ParameterType != shape.Type)
            .OrderBy(one => !one.IsDefined(typeof(JsonConstructorAttribute)))
            .ThenBy(one => !one.IsPublic || one.GetParameters().Length > 0)
            .ThenBy(one => one.GetParameters().Count(parameter => MemberOf(parameter) is null))
            .ThenByDescending(one => one.GetParameters().Length)
            .ThenBy(one => one.MetadataToken)
            .ToArray();
        _constructors = all is [var marked, ..] && marked.IsDefined(typeof(JsonConstructorAttribute))
            ? [marked]
            : [.. all.Where(one => one == all[0] || (one.IsPublic && TakesOnly(one, _ => true)))];
        _plain = shape.Contract?.ConstructorAttributeProvider as ConstructorInfo;
        _plainOnlyStores = _plain is null || MethodBodies.OnlyStores(_plain);
    }

    public static bool AreAlike(string? a, string? b) =>
        string.Equals(a?.TrimStart('_'), b?.TrimStart('_'), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a member has the value that it gets if the bytes lack it.</summary>
    public bool IsDefault(Slot member, object? value) =>
        (_defaults ??= FindDefaults()).TryGetValue(member, out var usual)
        && ValueDiff.AreSame(value, usual, member.Shape);

    /// <summary>Whether the constructor that System.Text.Json uses does nothing but set fields.</summary>
    public bool PlainOnlyStores => _plainOnlyStores;

    /// <summary>The members by their names in the field format.</summary>
    public Dictionary<string, Slot?> Names => field ??= StoredNames.Of(_shape, isPlain: false);

    /// <summary>The members by their names in plain JSON.</summary>
    public Dictionary<string, Slot?> PlainNames => field ??= StoredNames.Of(_shape, isPlain: true);

    /// <summary>The data fields that no JSON property exposes, such as private ones.</summary>
    public Slot[] Hidden => field ??= Array.FindAll(_shape.Members, member =>
        member is { IsSurrogate: false, IsCache: false, Json: not { IsExtensionData: true } }
        && (member.Json is null || PlainNames.GetValueOrDefault(member.Json.Name)?.Holder != member));

    /// <summary>
    /// Runs application code, and returns false if it throws: its validation may be newer than a stored
    /// value.
    /// </summary>
    public static bool Try(Action run, bool throws = false)
    {
        try
        {
            run();
            return true;
        }
        catch (Exception e) when (!throws && e is not (JsonException or OutOfMemoryException))
        {
            return false;
        }
    }

    /// <summary>The members without a stored value.</summary>
    public Slot[] Missing(Values values) => Array.FindAll(_shape.Members, member => !Has(values, member));

    /// <summary>Finishes an object whose stored fields are set, but not its stored properties.</summary>
    /// <returns>The absent members of a struct that its constructor has set.</returns>
    public Slot[] Complete(object target, Values values, ReadGoal reading, Origin origin)
    {
        // With no code of the application between the values and the fields, there is nothing to check.
        if (values.Count == _shape.Members.Length && !_shape.HasIgnoredFields
            && (!origin.IsPlain || origin.IsMade || _plainOnlyStores)
            && values.TrueForAll(one => !one.Member.IsSurrogate || one.Member.IsAutomatic))
        {
            foreach (var (member, value) in values) member.Holder.Set!(target, value);
            return [];
        }

        var missing = Missing(values);
        var isMade = origin.IsMade || (origin.IsPlain && _plain is not null
            && Try(() => Run(_plain, target, values), reading.Validates));
        var added =
            reading.Rules == ReadRules.Present ? AddedToStruct(missing, values, reading.Role, origin) : [];
        var constructor = isMade && added is [] ? _plain : ConstructorFor(member => Has(values, member));

        // An object that is part of a cycle is not complete yet, so do not pass it to the constructor, unless
        // the constructor has to initialize ignored fields.
        var open = values.FindAll(one => origin.IsShared && _shape.IsRecursive
            && one is { Value: not null, Member.Shape.IsImmutable: false }).ConvertAll(one => one.Member);
        var given = _shape.HasIgnoredFields ? values : values.FindAll(one => !open.Contains(one.Member));
        var hasFailed = added is not []
            ? !InitializeOnly(added.Select(member => member.Field!), constructor, target, given)
            : !isMade && (missing.Length > 0 || _shape.HasIgnoredFields)
                && !Initialize(constructor, target, given, origin);
        foreach (var (member, value) in values)
            if (member is { IsSurrogate: true, Set: { } set })
                Try(() => set(target, value), throws: reading.Validates || !member.IsChecked);

        // A setter may change other fields, so the fields come last.
        var wrong = values.FindAll(one => !one.Member.Shows(target, one.Value)
            ?? (!one.Member.IsPassed || (!isMade && one.Member.Set is null)));
        foreach (var (member, value) in wrong)
            if (member.Holder is { Field: not null } to && (value is null || to.Type.IsInstanceOfType(value)))
                to.Set!(target, value);
        foreach (var (member, value) in wrong.Count == 0 ? wrong : values)
            if (member.Shows(target, value) == false)
                throw Refused(member, "does not give its stored value back. Keep the value in a field of its "
                    + "own, or add [JsonIgnore] if it may be dropped");

        foreach (var member in missing)
        {
            if (member.Json is { IsRequired: true }) throw Refused(member, "is required, but was not stored");
            if (reading.Role == ValueRole.Reply || member.Field is null) continue;

            var (inputs, varies) = InputsOf(member, constructor);
            if (varies)
                throw Refused(member, "was not stored, and would differ between servers. Give it a constant");

            if ((hasFailed && inputs.Exists(one => one is not Type)
                    && Equals(member.Get(target), member.Type.Zero()))
                || open.Exists(one => inputs.Exists(input => one.Type.IsAssignableTo(input as Type)))
                || wrong.Exists(one => AreTied(member, one.Member.Holder, constructor)))
                throw Refused(member, "was not stored, and no constructor derives it. Compute it when used");
        }

        return added;
    }

    private (List<MemberInfo> All, bool Vary) InputsOf(Slot member, ConstructorInfo? constructor) =>
        _inputs.GetOrAdd((member, constructor), static key => key.Item1.Field is { } field
            && MethodBodies.InputsOf(field, key.Item2) is var all
                ? (all, all.Exists(MethodBodies.Varies)) : ([], false));

    // Whether the constructor derives one member's object from the other's, such as a view of a list.
    private bool AreTied(Slot a, Slot b, ConstructorInfo? constructor) =>
        a.Shape.HasIdentity && b.Shape.HasIdentity
        && (InputsOf(a, constructor).All.Exists(b.IsField) || InputsOf(b, constructor).All.Exists(a.IsField));

    private static bool Has(Values values, Slot member) => values.Exists(one =>
        one.Member.Holder == member || (member.IsSurrogate && member.Name == one.Member.Name));

    private JsonException Refused(Slot one, string why) => new($"{_shape.Type.Display()}.{one.Name} {why}.");

    // Sets ignored fields, and members that a later version has added.
    private bool Initialize(ConstructorInfo? constructor, object target, Values values, Origin origin)
    {
        if (_shape is { HasIgnoredFields: true, Container: null })
            return Try(() => Run(constructor, target, values, onlyCounts: origin.IsShared), throws: true);
        if (_shape.Container is null) return RunOrDefault(constructor, target, values);

        // A collection's constructor would replace its items, so run it on a scratch object and copy only the
        // fields that .NET does not declare.
        var own = Immutability.FieldsOf(_shape.Type).Where(field => !field.DeclaringType!.IsOfDotNet());
        return InitializeOnly(own, constructor, target, values);
    }

    private bool InitializeOnly(
        IEnumerable<FieldInfo> fields, ConstructorInfo? constructor, object target, Values values)
    {
        var model = RuntimeHelpers.GetUninitializedObject(_shape.Type);
        var hasRun = RunOrDefault(constructor, model, values);
        foreach (var field in fields) field.SetValue(target, field.GetValue(model));
        return hasRun;
    }

    // Finds a struct's new members, which need the constructor. System.Text.Json creates a struct without
    // one, so absent members are zero. Earlier releases relied on that to omit members, so those do not count
    // as new.
    private Slot[] AddedToStruct(Slot[] missing, Values values, ValueRole role, Origin origin)
    {
        if (!origin.IsMade || _plain is not null || !_shape.Type.IsValueType || _shape.Type.IsOfDotNet())
            return [];

        return Array.FindAll(missing, member => member is { Field: not null, IsCache: false }
            && (member.Json is null || !values.Exists(one => one.Member.Json?.Name == member.Json.Name))
            && (origin.HasStructMark || !member.MayBeOmitted(role)));
    }

    public Slot? MemberOf(ParameterInfo parameter) =>
        Array.Find(_shape.Members, member => AreAlike(member.Name, parameter.Name));

    private bool TakesOnly(ConstructorInfo constructor, Func<Slot, bool> isPresent) =>
        constructor.GetParameters()
            .All(one => one.HasDefaultValue || (MemberOf(one) is { } member && isPresent(member)));

    // Prefers an overload that does not take the missing members, because it supplies their defaults.
    public ConstructorInfo? ConstructorFor(Func<Slot, bool> isPresent) =>
        _constructors.Length > 1 && !_shape.Members.All(isPresent)
            ? Array.Find(_constructors, one => TakesOnly(one, isPresent)) ?? _constructors[0]
            : _constructors.FirstOrDefault();

    private void Run(ConstructorInfo? constructor, object target, Values values, bool onlyCounts = false)
    {
        var arguments = Array.ConvertAll(constructor?.GetParameters() ?? [], parameter =>
        {
            var (member, value) = values.Find(one => AreAlike(one.Member.Name, parameter.Name));
            var fits =
                member is not null && (value is null || parameter.ParameterType.IsInstanceOfType(value));
            return fits ? value : parameter.HasDefaultValue ? Type.Missing : null;
        });
        var given = values.FindAll(one => !one.Member.Shape.IsImmutable
            && arguments.Contains(one.Value, ReferenceEqualityComparer.Instance));
        var hashes = given.ConvertAll(HashOf);
        constructor?.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        foreach (var (one, hash) in given.Zip(hashes))
            if (HashOf(one) != hash)
                throw Refused(one.Member, "is changed by the constructor. Change it in a factory method");

        ulong? HashOf((Slot Member, object? Value) one) => onlyCounts
            ? (ulong?)(one.Value as ICollection)?.Count : ValueHash.Near(one.Value, one.Member.Shape);
    }

    public bool RunOrDefault(ConstructorInfo? constructor, object target, Values values)
    {
        if (Try(() => Run(constructor, target, values))) return true;

        // The constructor has rejected the missing arguments. Field initializers ran before it threw, so only
        // the parameters' default values remain to be set.
        foreach (var one in constructor!.GetParameters().Where(one => one.HasDefaultValue))
            if (MemberOf(one) is { IsSurrogate: false } to && to.Type.IsInstanceOfType(one.DefaultValue))
                to.Set!(target, one.DefaultValue);
        return false;
    }

    private Dictionary<Slot, object?> FindDefaults()
    {
        if (_shape.Type.IsOfDotNet() || _shape.Type.IsAbstract) return [];

        var defaults = new Dictionary<Slot, object?>();
        var optional = _shape.Members.Where(member => !member.IsAmbient && member.Json?.IsRequired != true);
        foreach (var members in optional.GroupBy(member => ConstructorFor(other => other != member)))
        {
            var samples = (members.Key?.GetParameters() ?? [])
                .Where(one => !one.HasDefaultValue && MemberOf(one) is not null)
                .Select(one => (Member: MemberOf(one)!, Value: SampleOf(one.ParameterType)))
                .Where(one => one.Value is not null).ToList();
            var model = RuntimeHelpers.GetUninitializedObject(_shape.Type);
            RunOrDefault(members.Key, model, samples);
            foreach (var member in members)
            {
                var isGiven = member.IsSurrogate || samples.Exists(one => one.Member == member);
                defaults[member] = isGiven ? member.Type.Zero() : member.Get(model);
            }
        }

        return defaults;
    }

    // Sample constructor arguments, because many constructors reject null, zero and Guid.Empty.
    private static object? SampleOf(Type type) =>
        type == typeof(string) ? "text"
        : type == typeof(Guid) ? Guid.AllBitsSet
        : type == typeof(int) || type == typeof(long) || type == typeof(decimal)
            ? Convert.ChangeType(1, type, CultureInfo.InvariantCulture)
        : null;
}
