using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Values = System.Collections.Generic.List<(RaftAkka.Typed.Shapes.Slot Member, object? Value)>;

namespace RaftAkka.Typed.Shapes;

/// <summary>What is read. Only a new request is subject to the checks in constructors and setters.</summary>
internal readonly record struct ReadGoal(ValueRole Role, bool Validates = false);

/// <summary>
/// Makes an object of the values that any version of its type has stored. Constructors and setters run first.
/// A value that its getter does not give back is then written to its field, or refused.
/// </summary>
internal sealed class Construction
{
    private readonly Shape _shape;
    private readonly ConstructorInfo[] _constructors;
    private readonly Lazy<Dictionary<Slot, object?>> _defaults;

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
        _defaults = new(FindDefaults);
    }

    public static bool AreAlike(string? a, string? b) =>
        string.Equals(a?.TrimStart('_'), b?.TrimStart('_'), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a member has the value that it gets if the bytes lack it.</summary>
    public bool IsDefault(Slot member, object? value) =>
        _defaults.Value.TryGetValue(member, out var usual) && ValueDiff.AreSame(value, usual, member.Shape);

    /// <summary>The members by their names in the field format.</summary>
    public Dictionary<string, Slot?> Names => field ??= StoredNames.Of(_shape, isPlain: false);

    /// <summary>Runs the application's code, whose checks may be newer than a stored value.</summary>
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

    /// <summary>Finishes an object. Unless it is made, it has not run a constructor yet.</summary>
    public void Complete(
        object target, Values values, ReadGoal reading, bool isMade = false, ConstructorInfo? plain = null)
    {
        var missing = Array.FindAll(_shape.Members, member => !Has(values, member));
        isMade = isMade || (plain is not null && Try(() => Run(plain, target, values), reading.Validates));
        var hasFailed = !isMade && !Initialize(target, values, isWhole: missing.Length == 0);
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
            if (member.Varies || Array.Exists(_shape.Members, one => one.Varies && member.IsMadeOf(one)))
                throw Refused(member, "was not stored, and would differ between servers. Give it a constant");
            if ((hasFailed && member.Sources.Count > 0 && Equals(member.Get(target), member.Type.Zero()))
                || wrong.Exists(one => member.IsTiedTo(one.Member.Holder)))
                throw Refused(member, "was not stored, and no constructor derives it. Compute it when used");
        }

        if (!isMade && plain is null && _shape.HasIgnoredFields)
            (target as IJsonOnDeserialized)?.OnDeserialized();
    }

    private static bool Has(Values values, Slot member) => values.Exists(one =>
        one.Member.Holder == member || (member.IsSurrogate && member.Name == one.Member.Name));

    private JsonException Refused(Slot one, string why) => new($"{_shape.Type.Display()}.{one.Name} {why}.");

    private JsonException Changed(Slot member) =>
        Refused(member, "is changed by the constructor. Change it in a factory method");

    // Sets ignored fields, and members that a later version has added.
    private bool Initialize(object target, Values values, bool isWhole)
    {
        if (isWhole && !_shape.HasIgnoredFields) return true;

        var constructor = ConstructorFor(member => Has(values, member));
        if (_shape is { HasIgnoredFields: true, Container: null })
            return Try(() => Run(constructor, target, values), throws: true);

        // With mutable arguments, the constructor of a recursive type could link the model into the state.
        var given = values.FindAll(one => one.Member.Shape.IsImmutable || !_shape.IsRecursive);
        var mutable = given.Where(one => one is { Value: not null, Member.Shape.IsImmutable: false })
            .Select(one => (one.Member, one.Value, ValueHash.Of(one.Value!, one.Member.Shape))).ToList();
        var model = CreateModel(constructor, given, out var hasRun);
        foreach (var (member, value, hash) in mutable)
            if (ValueHash.Of(value!, member.Shape) != hash) throw Changed(member);

        foreach (var field in Immutability.FieldsOf(_shape.Type))
            if (!field.DeclaringType!.IsOfDotNet()) field.SetValue(target, field.GetValue(model));
        return hasRun;
    }

    private Slot? MemberOf(ParameterInfo parameter) =>
        Array.Find(_shape.Members, member => AreAlike(member.Name, parameter.Name));

    private bool TakesOnly(ConstructorInfo constructor, Func<Slot, bool> isPresent) =>
        constructor.GetParameters()
            .All(one => one.HasDefaultValue || (MemberOf(one) is { } member && isPresent(member)));

    // An overload without a missing member knows its default.
    private ConstructorInfo? ConstructorFor(Func<Slot, bool> isPresent) =>
        _constructors.Length > 1 && !_shape.Members.All(isPresent)
            ? Array.Find(_constructors, one => TakesOnly(one, isPresent)) ?? _constructors[0]
            : _constructors.FirstOrDefault();

    private void Run(ConstructorInfo? constructor, object target, Values values)
    {
        var arguments = Array.ConvertAll(constructor?.GetParameters() ?? [], parameter =>
        {
            var (member, value) = values.Find(one => AreAlike(one.Member.Name, parameter.Name));
            var fits =
                member is not null && (value is null || parameter.ParameterType.IsInstanceOfType(value));
            return fits ? value : parameter.HasDefaultValue ? Type.Missing : null;
        });
        var lists = values.Where(one => one.Value is IList && one.Member.Shape.Container is not null)
            .Select(one => (one.Member, one.Value, one.Member.Shape.ItemsOf(one.Value!).ToList())).ToList();
        constructor?.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        foreach (var (member, list, items) in lists)
            if (!member.Shape.ItemsOf(list!).SequenceEqual(items)) throw Changed(member);
    }

    private object CreateModel(ConstructorInfo? constructor, Values values, out bool hasRun)
    {
        var model = RuntimeHelpers.GetUninitializedObject(_shape.Type);
        hasRun = Try(() => Run(constructor, model, values));
        if (hasRun) return model;

        // The constructor rejects the missing arguments. Initializers run before its body.
        foreach (var parameter in constructor!.GetParameters().Where(one => one.HasDefaultValue))
        {
            if (MemberOf(parameter) is { IsSurrogate: false } member
                && member.Type.IsInstanceOfType(parameter.DefaultValue))
                member.Set!(model, parameter.DefaultValue);
        }

        return model;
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
            var model = CreateModel(members.Key, samples, out _);
            foreach (var member in members)
            {
                var isGiven = member.IsSurrogate || samples.Exists(one => one.Member == member);
                defaults[member] = isGiven ? member.Type.Zero() : member.Get(model);
            }
        }

        return defaults;
    }

    // Many constructors reject null, zero and the empty id.
    private static object? SampleOf(Type type) =>
        type == typeof(string) ? "text"
        : type == typeof(Guid) ? Guid.AllBitsSet
        : type == typeof(int) || type == typeof(long) || type == typeof(decimal)
            ? Convert.ChangeType(1, type, CultureInfo.InvariantCulture)
        : null;
}
