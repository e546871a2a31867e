using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Runs a constructor of a type for what the bytes do not contain: ignored fields, and members that a later
/// version has added.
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

    /// <summary>Finishes an object that was created without a constructor.</summary>
    /// <param name="target">The object.</param>
    /// <param name="values">The members that were read.</param>
    public void Complete(object target, List<(Slot Member, object? Value)> values)
    {
        if (_shape is { HasIgnoredFields: true, Container: null })
        {
            Run(ConstructorFor(values), target, values);
        }
        else if (_shape.HasIgnoredFields || values.Count < _shape.Members.Length)
        {
            // Without mutable arguments, the constructor cannot change the rest of the state.
            var model =
                CreateModel(ConstructorFor(values), values.FindAll(one => one.Member.Shape.IsImmutable));
            foreach (var field in Immutability.FieldsOf(_shape.Type))
                if (!field.DeclaringType!.IsOfDotNet()) field.SetValue(target, field.GetValue(model));
        }

        // A setter may change other fields, so the fields come last.
        foreach (var (member, value) in values)
            if (member.IsSurrogate) member.Set?.Invoke(target, value);
        foreach (var (member, value) in values)
            if (!member.IsSurrogate) member.Set!(target, value);
        if (_shape.HasIgnoredFields) (target as IJsonOnDeserialized)?.OnDeserialized();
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

    private ConstructorInfo? ConstructorFor(List<(Slot Member, object? Value)> values) =>
        ConstructorFor(member => values.Exists(one => one.Member == member));

    private static void Run(
        ConstructorInfo? constructor, object target, List<(Slot Member, object? Value)> values)
    {
        var arguments = Array.ConvertAll(constructor?.GetParameters() ?? [], parameter =>
        {
            var (member, value) = values.Find(one => AreAlike(one.Member.Name, parameter.Name));
            var fits =
                member is not null && (value is null || parameter.ParameterType.IsInstanceOfType(value));
            return fits ? value : parameter.HasDefaultValue ? Type.Missing : null;
        });
        constructor?.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    private object CreateModel(ConstructorInfo? constructor, List<(Slot, object?)> values)
    {
        var model = RuntimeHelpers.GetUninitializedObject(_shape.Type);
        try
        {
            Run(constructor, model, values);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The constructor rejects the missing arguments. Initializers run before its body.
            foreach (var parameter in constructor!.GetParameters().Where(one => one.HasDefaultValue))
            {
                if (MemberOf(parameter) is { IsSurrogate: false } member
                    && member.Type.IsInstanceOfType(parameter.DefaultValue))
                    member.Set!(model, parameter.DefaultValue);
            }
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
            var model = CreateModel(members.Key, samples);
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
