using System.Reflection;
using System.Text.Json;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// The instances of a type that static members expose, such as <c>Status.Open</c>. Programs compare them by
/// reference, so they are stored by name, or rejected. A type that overloads <c>==</c> is stored by value.
/// </summary>
internal sealed class StaticInstances
{
    private const string Listed = "[]";

    private readonly Shape _shape;
    private readonly List<FieldInfo> _tables = [];
    private readonly Dictionary<object, (string Name, ulong Hash)> _named = new(Types.ByReference);

    public StaticInstances(Shape shape)
    {
        var type = (_shape = shape).Type;
        if (type.IsValueType || type.IsOfDotNet() || shape.IsLive) return;

        IsFixed = shape.IsImmutable || IsSetOnce(shape);
        var isValue = shape is not { Kind: ShapeKind.Composite, Container: null }
            || type.WithBases().Any(one => one.GetMember("op_Equality").Length > 0);
        var others = DerivedTypes.TypesOf(type.Assembly).Where(one => !one.ContainsGenericParameters
            && ((one.IsAbstract && one.IsSealed) || (one.DeclaringType == type && one.Name[0] != '<')));
        foreach (var field in type.WithBases().Concat(others).SelectMany(one => one.GetFields(Types.Statics)))
        {
            var (owner, isOne) = (field.DeclaringType!, Fits(field.FieldType));
            var name = $"{(Fits(owner) ? "" : owner.Name + ".")}{MemberFinder.NameOf(field)}";
            var isOwn = (Fits(owner) || Fits(owner.DeclaringType)) && Holds(field.FieldType);

            // Do not store an instance by name if it depends on a clock, random numbers, the host or a static
            // variable, because it differs between servers. A static counter of the type's instances is not
            // such a dependency.
            var isNamed = (isOne || isOwn) && !MethodBodies.IsAmbient(field, type) && !IsCache(field);
            if (isNamed && isOne && field.IsInitOnly && IsFixed && shape.EqualsByReference)
                Constants = [.. Constants, (name, InstancesIn(field).FirstOrDefault())];
            else if (isNamed && !isValue)
                InstancesIn(field).ForEach(one => _named.TryAdd(one, (isOne ? name : Listed, HashOf(one))));

            // The indexer of a provider, such as one of time zones, hands out the instances of its cache.
            var isProvider = !field.FieldType.IsOfDotNet() && type.GetConstructors() is []
                && field.FieldType.GetProperties().Any(one => one.Name == "Item" && Fits(one.PropertyType));
            if (!isValue && (isProvider || (isOwn && !(isOne && isNamed)))) _tables.Add(field);
        }
    }

    /// <summary>The instances that are stored by their name alone, because no copy equals them.</summary>
    public (string Name, object? Value)[] Constants { get; } = [];

    /// <summary>The instances that never change, and that a reader finds by their stored name.</summary>
    public IEnumerable<(string Name, object Value)> Fixed => Constants
        .Concat(_named.Select(one => (one.Value.Name, Value: (object?)one.Key)))
        .Where(one => IsFixed && one.Name != Listed && one.Value?.GetType() == _shape.Type)!;

    /// <summary>Whether the instances of the type never change.</summary>
    public bool IsFixed { get; }

    /// <summary>Whether a value may be a static instance other than those in <c>Constants</c>.</summary>
    public bool MayHold(object value) => _tables.Count > 0 || _named.ContainsKey(value);

    public string? ConstantName(object value) =>
        Constants.Length == 0 ? null : Array.Find(Constants, one => one.Value == value).Name;

    /// <summary>
    /// The name to store with the value's members. Empty if the value equals a static instance but is not
    /// one.
    /// </summary>
    public string? NameOf(object value) => _named.TryGetValue(value, out var known)
        ? known.Hash == HashOf(value) ? known.Name : null
        : Resolve(value) == value ? null : "";

    /// <summary>
    /// Maps a deserialized value to its static instance, or returns it unchanged. Older data has no names.
    /// </summary>
    public object Resolve(object read, string? name = null, bool isRoot = false)
    {
        if (name == "" || (name is null && !(IsFixed && _named.Count > 0))) return read;

        // Without a stored name, compare all members instead of using Equals, which may compare only an id.
        var byEquals = name is not null && IsFixed && !_shape.EqualsByReference;
        var named = _named.Keys.Where(one => _named[one].Name == name).ToList();
        var like = named.Concat(IsFixed ? _named.Keys : []).FirstOrDefault(one =>
            byEquals ? one.Equals(read) : ValueDiff.AreSame(read, one, _shape));

        // If the static instance no longer equals the stored value, use it only if reference identity
        // matters.
        var needsIdentity = _shape.EqualsByReference && (IsFixed || !isRoot) && name?.Contains('.') == false;
        return like ?? (!needsIdentity ? read : name != Listed && named is [var only] ? only
            : throw new JsonException($"{_shape.Type.Display()} has no such static instance '{name}'."));
    }

    /// <summary>The instances that the type's static members hold now, and that have no name.</summary>
    public HashSet<object> FindUnnamed() => _tables.SelectMany(InstancesIn)
        .Concat(_named.Keys.Where(one => !_named[one].Name.Contains('.')))
        .Where(one => (NameOf(one) ?? ConstantName(one)) is null or "").ToHashSet(Types.ByReference);

    private ulong HashOf(object value) => IsFixed ? 0 : ValueHash.Of(value, _shape);

    private bool Fits(Type? type) => type?.IsOfDotNet() == false && type.IsAssignableFrom(_shape.Type);

    private bool Holds(Type of) => Fits(of.GetElementType() ?? of) || of.GenericTypeArguments.Any(Holds);

    // Whether code fills the field after the static constructor, so that another process may lack its
    // instances.
    private bool IsCache(FieldInfo field) => field.DeclaringType!.GetMembers(Types.Statics | Types.Own)
        .OfType<MethodBase>().Where(one => one is not { IsStatic: true, IsSpecialName: true })
        .Any(one => MethodBodies.Writes(one, field) || (!Fits(field.FieldType)
            && MethodBodies.Reads(one, field) && MethodBodies.UsesOf(one).Exists(
                use => use.Member.Name is "Add" or "TryAdd" or "GetOrAdd" or "set_Item")));

    private List<object> InstancesIn(FieldInfo field)
    {
        try
        {
            // Call the getter or evaluate the Lazy<T> first, because they create the instance on first use.
            field.DeclaringType!.GetProperties(Types.Statics)
                .FirstOrDefault(one => MethodBodies.Writes(one.GetMethod, field))?.GetValue(null);
            var (held, type) = (field.GetValue(null), field.FieldType);
            if (type.IsMadeFrom(typeof(Lazy<>))) held = type.GetProperty("Value")!.GetValue(held);
            return held is null ? [] : [.. Types.Reach(held, one => one.GetType().IsOfDotNet()
                || (one == held && !Fits(type))).Where(one => one.GetType() == _shape.Type)];
        }
        catch (Exception e) when (e is TargetInvocationException or TypeInitializationException)
        {
            return [];   // The class only works in another process, so no value here is its instance.
        }
    }

    // Whether the fields never change after construction. A private setter is allowed if no instance method
    // calls it, because then only constructors and factories use it.
    private static bool IsSetOnce(Shape shape)
    {
        if (shape is not { Kind: ShapeKind.Composite, Container: null, HasIgnoredFields: false })
            return false;
        if (!Array.TrueForAll(shape.Members, member => member.Shape.IsImmutable)) return false;

        var methods = shape.Type.WithBases().Where(one => !one.IsOfDotNet())
            .SelectMany(one => one.GetMethods(Types.Own)).ToList();
        return Immutability.FieldsOf(shape.Type).All(field => field.IsInitOnly || (field.IsPrivate
            && methods.Where(method => MethodBodies.Writes(method, field)).All(IsUnusedSetter)));

        bool IsUnusedSetter(MethodInfo writer) => writer is { IsSpecialName: true }
            && (writer.IsPrivate || writer.IsFamily) && writer.ReturnType == typeof(void)
            && !methods.Exists(method => MethodBodies.Reads(method, writer));
    }
}
