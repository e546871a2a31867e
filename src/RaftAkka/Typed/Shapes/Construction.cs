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
    private readonly ConstructorInfo? _constructor;
    private readonly ParameterInfo[] _parameters;
    private readonly Lazy<Dictionary<Slot, object?>> _defaults;

    public Construction(Shape shape)
    {
        _shape = shape;
        _constructor = shape.Type.GetConstructors(Types.Own)
            .Where(one =>
                one.IsPublic || one.GetParameters() is not [var copy] || copy.ParameterType != shape.Type)
            .OrderBy(one => !one.IsDefined(typeof(JsonConstructorAttribute)))
            .ThenBy(one => !one.IsPublic || one.GetParameters().Length > 0)
            .ThenBy(one => one.GetParameters().Count(parameter => MemberOf(parameter) is null))
            .ThenByDescending(one => one.GetParameters().Length)
            .ThenBy(one => one.MetadataToken)
            .FirstOrDefault();
        _parameters = _constructor?.GetParameters() ?? [];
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
            Run(target, values);
        }
        else if (_shape.HasIgnoredFields || values.Count < _shape.Members.Length)
        {
            // Without mutable arguments, the constructor cannot change the rest of the state.
            var model = CreateModel(values.FindAll(one => one.Member.Shape.IsImmutable));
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

    private void Run(object target, List<(Slot Member, object? Value)> values)
    {
        var arguments = Array.ConvertAll(_parameters, parameter =>
        {
            var (member, value) = values.Find(one => AreAlike(one.Member.Name, parameter.Name));
            var fits =
                member is not null && (value is null || parameter.ParameterType.IsInstanceOfType(value));
            return fits ? value : parameter.HasDefaultValue ? Type.Missing : null;
        });
        _constructor?.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    private object CreateModel(List<(Slot, object?)> values)
    {
        var model = RuntimeHelpers.GetUninitializedObject(_shape.Type);
        try
        {
            Run(model, values);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The constructor rejects the missing arguments. Initializers run before its body.
            foreach (var parameter in _parameters.Where(one => one.HasDefaultValue))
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

        // Many initializers reject a null string.
        var texts = _parameters.Where(one => !one.HasDefaultValue && one.ParameterType == typeof(string))
            .Select(MemberOf).OfType<Slot>().ToList();
        var model = CreateModel([.. texts.Select(member => (member, (object?)"text"))]);
        var optional = _shape.Members.Where(member => !member.IsAmbient && member.Json?.IsRequired != true);
        return optional.ToDictionary(
            member => member,
            member => member.IsSurrogate || texts.Contains(member) ? member.Type.Zero() : member.Get(model));
    }
}
