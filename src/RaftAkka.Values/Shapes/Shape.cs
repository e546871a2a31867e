using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>What the values of a type consist of.</summary>
internal enum ShapeKind
{
    /// <summary>One text: see <see cref="Shapes.Scalar"/>.</summary>
    Scalar,

    /// <summary>The JSON of the application's converter.</summary>
    Converted,

    /// <summary>Members, items, or both.</summary>
    Composite,

    /// <summary>
    /// Unknown: <c>object</c>, delegates, pointers, classes of .NET with private fields, and the classes
    /// among the <see cref="LiveTypes"/>.
    /// </summary>
    Opaque,
}

/// <summary>
/// A type by its real fields and items, whatever JSON would make of it. Comparison, hash, copy and the field
/// format all walk values by their shapes. Thread-safe.
/// </summary>
internal sealed class Shape
{
    private readonly object? _unset;
    private object? _isRecursive;

    public Shape(ShapeCatalog catalog, Type type, JsonTypeInfo? converter, bool isByFields = false)
    {
        (Catalog, Type, Converter) = (catalog, type, converter);
        IsImmutable = Immutability.IsImmutable(type);
        HasOnlyItems =
            type.IsMadeFrom(typeof(IEnumerable<>), typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>));
        if (converter is not null)
        {
            Kind = ShapeKind.Converted;
            return;
        }

        // An abstract type keeps its subtypes, because Nobody is an IActorRef.
        IsLive = LiveTypes.Include(type);
        if (IsLive && !type.IsAbstract)
        {
            Kind = ShapeKind.Opaque;
            return;
        }

        Scalar = Scalar.Of(type);
        Container = Scalar is null && !type.IsPointer && !type.IsFunctionPointer ? Containers.Of(type) : null;
        Kind = Scalar is not null ? ShapeKind.Scalar
            : Container is not null || MemberFinder.CanSeeInto(type) ? ShapeKind.Composite
            : ShapeKind.Opaque;
        if (Kind == ShapeKind.Composite) (Members, HasIgnoredFields) = new MemberFinder(this).Find();
        if (Kind == ShapeKind.Composite && Container is null && !type.IsOfDotNet() && !isByFields)
        {
            var finder = new CollectionFinder(type, Members);
            Container = finder.Find(HasBuckets = finder.HasBuckets());
            var isNode = HasBuckets && type.DeclaringType?.GetInterface("IEnumerable") is not null;
            if (Container is not null || isNode) ByFields = new(catalog, type, null, isByFields: true);
            if (Container is null && HasBuckets) Kind = ShapeKind.Opaque;
            if (Container is not null || HasBuckets) (Members, HasIgnoredFields) = ([], false);
        }

        if (type.Namespace == "Microsoft.FSharp.Core") Some = type.GetMethod("Some");
        if (type.IsMadeFrom(typeof(ImmutableArray<>))) _unset = type.Zero();

        EqualsByReference = !type.IsOfDotNet()
            && type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType == typeof(object);
        var isFixed = Container is { Build: not null, Type: { IsNested: false, IsInterface: false } }
            && (ByFields is null || type.IsOfFSharp());
        HasIdentity = !type.IsValueType && !isFixed && (!IsImmutable || EqualsByReference);
    }

    public ShapeCatalog Catalog { get; }

    public Type Type { get; }

    public ShapeKind Kind { get; }

    /// <summary>Whether the type is one of the <see cref="LiveTypes"/>, and has no converter.</summary>
    public bool IsLive { get; }

    public Scalar? Scalar { get; }

    /// <summary>The contract with the application's converter for this type.</summary>
    public JsonTypeInfo? Converter { get; }

    /// <summary>The converter, if its values need no comparison; otherwise null.</summary>
    public IExactConverter? ExactConverter => Converter?.Converter as IExactConverter;

    /// <summary>Whether the <see cref="ListedConverter"/> writes the values, whatever their kind.</summary>
    public bool HasListedWriter { get; init; }

    /// <summary>The contract with one of the <see cref="ListedConverters"/>; null if none fits.</summary>
    public JsonTypeInfo? ListedConverter => field ??=
        Catalog.Listed.ContractOf(Nullable.GetUnderlyingType(Type) ?? Type, Catalog.Options!);

    /// <summary>The shape that the values had before an attribute gave them a converter.</summary>
    public Shape WithoutConverter => field ??= Converter is null || ExactConverter is not null
        ? this
        : new Shape(Catalog, Nullable.GetUnderlyingType(Type) ?? Type, converter: null);

    /// <summary>The F# union that the type is, or is a case of; otherwise null.</summary>
    public FSharpUnion? Union =>
        Kind == ShapeKind.Composite && Container is null ? FSharpUnion.Of(Type) : null;

    /// <summary>What System.Text.Json knows of the type; null if it rejects the type.</summary>
    public JsonTypeInfo? Contract => field ??= Catalog.ContractOf(Type);

    /// <summary>The contract that writes a value that is left to System.Text.Json.</summary>
    public JsonTypeInfo WritingContract => HasListedWriter ? ListedConverter! : Converter ?? Contract!;

    /// <summary>The contract that reads a value, and an enum by its number or its name.</summary>
    public JsonTypeInfo LenientContract => field ??= Converter ?? Catalog.LenientFor(Type).GetTypeInfo(Type);

    /// <summary>Makes an option of F#, which plain JSON stores as its value; otherwise null.</summary>
    public MethodInfo? Some { get; }

    public Container? Container { get; }

    /// <summary>Whether the fields of the type depend on the hash codes of one process.</summary>
    public bool HasBuckets { get; }

    /// <summary>A rebuilt collection or one of its nodes by its fields, as release 0.2.0 stores it.</summary>
    public Shape? ByFields { get; }

    public Shape Item => field ??= Catalog.Of(Container!.Item);

    public Slot[] Members { get; } = [];

    /// <summary>Whether the type has fields that are no members, which only a constructor sets.</summary>
    public bool HasIgnoredFields { get; }

    /// <summary>The names of the fields and properties that the application has marked as ignored.</summary>
    public string[] IgnoredNames => field ??= Type.IsOfDotNet() ? [] : StoredNames.Ignored(Type);

    public bool IsImmutable { get; }

    public bool EqualsByReference { get; }

    /// <summary>Whether a program can tell one shared instance from two equal ones.</summary>
    public bool HasIdentity { get; }

    /// <summary>Whether an instance can be part of a cycle.</summary>
    public bool IsRecursive =>
        (bool)(_isRecursive ??= HasIdentity && !Type.IsOfDotNet() && Parts.Contains(this));

    /// <summary>Whether a value may consist of any number of mutable objects.</summary>
    public bool HasManyMutableParts => Parts.Append(this).Any(part =>
        !part.IsImmutable && (part.IsRecursive || part is { Container: not null, Item.IsImmutable: false }));

    public bool IsCollectionInterface => Container is not null && Type.IsInterface;

    /// <summary>Whether this is an interface through which a program can only list items.</summary>
    public bool HasOnlyItems { get; }

    /// <summary>Whether System.Text.Json itself reads and writes the plain JSON of the values.</summary>
    public bool IsLeftToJson => this switch
    {
        { Scalar: { } scalar } => !scalar.IsPlainText,
        { Some: not null } => false,
        { Kind: not ShapeKind.Composite } or { Contract.Kind: JsonTypeInfoKind.None } => true,
        { Container: not null } => Contract?.ElementType is null,
        _ => Contract?.ElementType is not null
            && (Contract.CreateObject is null || Type.ArgumentsAs(typeof(ICollection<>)) is null),
    };

    public MethodInfo? Clear => field ??= IsImmutable ? null : Type.GetMethod(nameof(IList.Clear), []);

    public Construction Construction => field ??= new Construction(this);

    /// <summary>The other types that a member of this type may hold, by name.</summary>
    public (string Name, Shape Shape)[] Subtypes => field ??=
        [.. FindSubtypes().DistinctBy(one => one.Name).Select(one => (one.Name, Catalog.Of(one.Type)))];

    /// <summary>The fields with subscribers, such as those of events. None of them is stored.</summary>
    public FieldInfo[] Events => field ??=
        [.. Immutability.FieldsOf(Type).Where(one => one.FieldType.IsSubclassOf(typeof(MulticastDelegate))
            && one.FieldType.GetMethod(nameof(Action.Invoke))!.ReturnType == typeof(void))];

    public StaticInstances Statics => field ??= new(this);

    /// <summary>All shapes that a value of this one may contain.</summary>
    public IReadOnlySet<Shape> Parts =>
        field ??= Types.Walk(DirectParts(), one => one.DirectParts()).ToHashSet();

    /// <summary>A default <see cref="ImmutableArray{T}"/> counts as null.</summary>
    public object? Normalize(object? value) => _unset?.Equals(value) == true ? null : value;

    /// <summary>
    /// The shape of a value in a member of this shape. A collection interface stands for the sequences that
    /// only come back as their items.
    /// </summary>
    public Shape Of(object value)
    {
        if (value.GetType() == Type || Kind is ShapeKind.Scalar or ShapeKind.Converted) return this;

        var actual = Catalog.Of(value.GetType());

        // A Dog[] in an Animal[], or the view of a sorted set.
        if (Container is not null && !Type.IsInterface && actual.Type.IsOfDotNet()
            && (Type.IsArray || actual.Container is null && !actual.Type.IsVisible))
            return this;

        var hasMore = actual is { Container: not null, Members.Length: > 0 };
        return IsCollectionInterface && !hasMore && NameOf(actual) is null ? this : actual;
    }

    /// <summary>Whether a value in a member of this shape is live, and no converter takes it.</summary>
    public bool HoldsLive(object value) =>
        value.GetType() == Type ? IsLive : LiveTypes.Include(value.GetType()) && Of(value).IsLive;

    public string? NameOf(Shape subtype) => Array.Find(Subtypes, one => one.Shape == subtype).Name;

    /// <summary>Whether it matters who else refers to this value. All empty arrays are alike.</summary>
    public bool IsTracked(object value) => HasIdentity && value is not Array { Length: 0 };

    /// <summary>Whether a sequence may compute its items from other data, as a LINQ query does.</summary>
    public bool IsView(object value) =>
        Container is not null && value.GetType() is var type && type != Type
        && Catalog.Of(type) is not { Container: not null, ByFields: null }
        && !type.Name.StartsWith("<>z__", StringComparison.Ordinal)   // A collection expression.
        && !type.Name.StartsWith("RangeIterator", StringComparison.Ordinal);

    public IEnumerable<object?> ItemsOf(object value) => Container!.Items(value).Cast<object?>();

    /// <summary>Gives a collection that was read by its fields the buckets of this process.</summary>
    public object Rebuilt(object read) => !HasBuckets || Container is null ? read
        : Container.Build!([.. ItemsOf(read)], null) is var all && ValueDiff.AreSame(read, all, this) ? all
        : throw new JsonException($"The stored {Type.Display()} has data that its items do not bring back.");

    /// <summary>A value without members and items; null if it can only be built from its items.</summary>
    public object? CreateEmpty(object? comparer, int[]? lengths) => Container switch
    {
        null => RuntimeHelpers.GetUninitializedObject(Type),
        { Add: not null } => Container.CreateEmpty(Type, comparer),
        { Build: null } when lengths is not null => Array.CreateInstanceFromArrayType(Type, lengths),
        _ => null,
    };

    /// <summary>Puts stored items into a collection, or into a new one if there is none.</summary>
    public object Collect(List<object?> items, object? comparer, object? target)
    {
        // A list's way to add an item fits every ICollection<T>.
        var all = target is null or Array ? Container!
            : Catalog.Of(target.GetType()).Container is { Add: not null } own ? own
            : Containers.Of(typeof(List<>).MakeGenericType(Type.ArgumentsAs(typeof(IEnumerable<>))!))!;
        try
        {
            target ??= CreateEmpty(comparer, [items.Count]);
            target = target is null ? all.Build!(items, comparer) : all.Fill(target, items);
        }
        catch (ArgumentException e)
        {
            throw new JsonException($"A {Type.Display()} rejects a stored item, such as an equal key.", e);
        }

        var count = (target as ICollection)?.Count ?? all.Items(target).Cast<object?>().Count();
        return count == items.Count ? target : throw new JsonException(
            $"A {Type.Display()} would drop equal items, or add its own. Keep the stored collection type.");
    }

    private IEnumerable<(Type Type, string Name)> FindSubtypes()
    {
        // A Seq<T> may have a subtype that holds a Seq<Seq<T>>, and so on for ever.
        if (Kind != ShapeKind.Composite || Type.Display().Contains(">>>>>>>>")) return [];
        if (IsCollectionInterface)
        {
            return Containers.TypesBehind(Type, Container!.Item)
                .Select(one => (one, one.IsArray ? "Array" : one.DeclaringType?.Name + one.Name));
        }

        var configured = Contract?.PolymorphismOptions?.DerivedTypes ?? [];
        return configured
            .Select(one => (one.DerivedType, DerivedTypes.NameOf(one.DerivedType, one.TypeDiscriminator)))
            .Concat(DerivedTypes.Of(Type));
    }

    public IEnumerable<Shape> DirectParts() => Members.Select(member => member.Shape)
        .Concat(Container is null ? [] : [Item])
        .Concat(IsCollectionInterface ? [] : Subtypes.Select(one => one.Shape));
}
