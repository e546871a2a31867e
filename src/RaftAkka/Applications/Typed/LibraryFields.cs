using System.Collections.Concurrent;
using System.Reflection;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Finds the private fields of other libraries in a stored value. A library may change them in any release,
/// but events stay. Thread-safe.
/// </summary>
/// <param name="own">The application's assemblies. All others but .NET's and F#'s are libraries.</param>
internal sealed class LibraryFields(IReadOnlyList<Assembly> own)
{
    private readonly ConcurrentDictionary<Shape, Slot[]> _fields = new();
    private readonly ConcurrentDictionary<Shape, Shape[]> _possible = new();
    private readonly ConcurrentDictionary<Shape, bool> _reported = new();

    /// <summary>A warning for each type whose private fields are in the bytes of a value.</summary>
    public IEnumerable<string> Find(object value, Shape shape, byte[] bytes) =>
        HasFields(bytes) ? OwnersIn(value, shape).Select(owner => Describe(owner, shape)) : [];

    /// <summary>The same, but only for types that no earlier call has returned.</summary>
    public string[] FindNew(object value, Shape shape, byte[] bytes)
    {
        if (!HasFields(bytes) || _possible.GetOrAdd(shape, PossibleOwners).All(_reported.ContainsKey))
            return [];

        var owners = OwnersIn(value, shape).Where(owner => _reported.TryAdd(owner, true));
        return [.. owners.Select(owner => Describe(owner, shape))];
    }

    // Plain JSON has only what a type shows to System.Text.Json.
    private static bool HasFields(byte[] bytes) => bytes.AsSpan().StartsWith(FieldFormat.Mark);

    private static bool IsConstant(ValuePart part) => part.Shape.Statics.ConstantName(part.Value) is not null;

    // Only the outermost type needs a converter, so neither walk enters it.
    private IEnumerable<Shape> OwnersIn(object value, Shape shape) =>
        (ValuePart.Of(value, shape)?.Walk(part => !IsOwner(part.Shape) && !IsConstant(part)) ?? [])
        .Where(part => IsOwner(part.Shape) && !IsConstant(part)).Select(part => part.Shape).Distinct();

    private Shape[] PossibleOwners(Shape root)
    {
        return [.. Types.Walk([root], Within).Where(IsOwner)];

        IEnumerable<Shape> Within(Shape shape) =>
            shape.HasListedWriter || IsOwner(shape) ? [] : shape.DirectParts();
    }

    private bool IsOwner(Shape shape) => FieldsOf(shape) is not [];

    private Slot[] FieldsOf(Shape shape) => _fields.GetOrAdd(shape, FindFields);

    private Slot[] FindFields(Shape shape) =>
        shape.HasListedWriter || shape.HasBuckets || shape.Type.IsAbstract
            ? []
            : Array.FindAll((shape.ByFields ?? shape).Members, IsPrivateToLibrary);

    // The field of an automatic property is stored under the property's name, to which F# adds '@'.
    private bool IsPrivateToLibrary(Slot member) =>
        member.Field is { IsPublic: false, DeclaringType: { } type }
        && !own.Contains(type.Assembly) && !type.IsOfDotNet() && !type.IsOfFSharpCore()
        && type.GetProperties().All(property => property.Name != member.Name.TrimEnd('@'));

    private string Describe(Shape owner, Shape root)
    {
        var fields = FieldsOf(owner);
        var library = fields[0].Field!.DeclaringType!.Assembly.GetName().Name;
        return $"A {root.Type.Display()} is written with private fields of {owner.Type.Display()}: "
            + $"{string.Join(", ", fields.Select(one => one.Name))}. Another version of {library} may not "
            + $"read them. Add a converter for {owner.Type.Display()} to TypedValueOptions.Converters; a "
            + $"running application deploys it in ReadOnlyConverters first. If {library} is your own, add "
            + "that assembly to the typed values.";
    }
}
