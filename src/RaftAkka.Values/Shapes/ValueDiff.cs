using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Protocol;

namespace RaftAkka.Typed.Shapes;

/// <summary>What a value is for. It decides what belongs to the value.</summary>
internal enum ValueRole
{
    /// <summary>A command or query: members and items, but not which objects are shared.</summary>
    Request,

    /// <summary>A result or answer: like a request, but an <c>object</c> may become a JsonElement.</summary>
    Reply,

    /// <summary>
    /// A state: also which objects are shared, and which collection is behind an interface.
    /// </summary>
    State,

    /// <summary>
    /// What Akka serializes, which may be an event or a snapshot: like a request, but also which objects are
    /// shared, and which collection is behind an interface that promises more than items.
    /// </summary>
    Message,
}

/// <summary>Compares a decoded value with its original, by their real fields and items.</summary>
/// <param name="role">What the value is for.</param>
/// <param name="isPlain">Whether the copy comes from plain JSON, which leaves fields to initializers.</param>
internal sealed class ValueDiff(ValueRole role, bool isPlain = false)
{
    private const string Cure =
        "Correct the converter, codec or constructor that handles it, or mark it with [JsonIgnore] if it is "
        + "not part of the value.";

    private Dictionary<object, object>? _copies;
    private HashSet<object>? _taken;
    private HashSet<object>? _sources;
    private ConcurrentDictionary<Shape, HashSet<object>>? _unnamed;
    private object? _root;
    private Shape? _rootShape;

    // A trial only asks whether two values are alike, not whether they can be stored.
    private bool IsTrial { get; init; }

    // Whether the copy has been stored, so that listed converters have made parts of it.
    private bool IsConverted { get; init; } = role == ValueRole.Message;

    // Set if a serializer of Akka has made the copy. It finds the members that this leaves out on purpose.
    private Func<Slot, bool>? IsOmittedByAkka { get; init; }

    public static bool AreSame(object? a, object? b, Shape shape) =>
        a is not null && b is not null && shape.Scalar is { } scalar
            ? scalar.AreSame(a, b)
            : a == b || Between(a, b, shape) is null;

    /// <summary>The first difference of two values that need not be storable, or null.</summary>
    public static Loss? Between(object? a, object? b, Shape shape) =>
        new ValueDiff(ValueRole.Request) { IsTrial = true }.Find(a, b, shape);

    /// <summary>The same for a copy that has been stored and read.</summary>
    public static Loss? AfterStoring(object? value, object? copy, Shape shape) =>
        new ValueDiff(ValueRole.Request) { IsTrial = true, IsConverted = true }.Find(value, copy, shape);

    /// <summary>The same for a copy that a serializer of Akka has made.</summary>
    public static Loss? AfterAkka(object? value, object? copy, Shape shape, Func<Slot, bool> isOmitted) =>
        new ValueDiff(ValueRole.Request) { IsTrial = true, IsOmittedByAkka = isOmitted }
            .Find(value, copy, shape);

    /// <summary>The first difference; null if there is none.</summary>
    public Loss? Find(object? original, object? copy, Shape declared)
    {
        if (_rootShape is null) (_root, _rootShape) = (original, declared);
        (original, copy) = (declared.Normalize(original), declared.Normalize(copy));
        if (original is null || copy is null) return original == copy ? null : Changed();
        if (IsConverted && declared.HasListedWriter) return InListed(original, copy, declared);
        if (declared is { Scalar: not null, HasIdentity: false })
            return IsSameScalar(original, copy, declared) ? null : Changed();
        if (role == ValueRole.Reply && declared.Type == typeof(object) && copy is JsonElement) return null;
        if (!IsTrial && declared.ExactConverter is not null) return null;

        // Such a type, like a reference to an actor, says itself what Akka's serializers send in its place.
        if (IsOmittedByAkka is not null && original is Akka.Util.ISurrogated) return null;

        var (shape, other) = (declared.Of(original), declared.Of(copy));
        if (IsConverted && shape.HasListedWriter && shape == other) return InListed(original, copy, shape);

        // The application's converter or codec has stored it. A stopped actor comes back as another class.
        if (shape.IsLive && shape.Catalog.IsForeign && other.IsLive) return null;

        var keepsClass = role == ValueRole.State || (role == ValueRole.Message && !declared.HasOnlyItems);
        var isByItems = declared.IsCollectionInterface
            && (shape == declared || (!keepsClass && shape.Type.IsOfDotNet()));
        if (!isByItems && shape != other)
            return new Loss($"is a {shape.Type.Display()}, but comes back as {other.Type.Display()}. {Cure}");

        var keepsSharing = role is ValueRole.State or ValueRole.Message;
        if (keepsSharing ? shape.IsTracked(original) : shape.IsRecursive)
        {
            _copies ??= new(Types.ByReference);
            if (_copies.TryGetValue(original, out var earlier) && earlier == copy) return null;
            if ((keepsSharing && earlier is not null)
                || (role == ValueRole.State && !(_taken ??= new(Types.ByReference)).Add(copy)))
                return new Loss($"is not shared with the same members when it comes back. {Cure}");

            _copies[original] = copy;
            if (role == ValueRole.State && InView(original, shape) is { } loss) return loss;
        }

        if (isByItems) return InSequence(original, copy, declared);
        return shape.Kind switch
        {
            ShapeKind.Scalar when role == ValueRole.State && original is JsonNode json =>
                json.ToJsonString() == ((JsonNode)copy).ToJsonString() ? null : Changed(),
            ShapeKind.Scalar => IsSameScalar(original, copy, shape) ? null : Changed(),
            ShapeKind.Composite => InComposite(original, copy, shape),
            ShapeKind.Converted when shape.ExactConverter is not null => InExact(original, copy, shape),
            ShapeKind.Converted => new ValueDiff(keepsSharing ? ValueRole.Request : role)
                .Find(original, copy, ShapeCatalog.Foreign.Of(shape.Type)),
            _ => InOpaque(original, copy, shape),
        };
    }

    private static Loss Changed() => new("comes back with another value. " + Cure);

    // The application's own format decides about the scale of a decimal and the zone of a time.
    private static bool IsSameScalar(object original, object copy, Shape shape) =>
        shape.Scalar!.AreSame(original, copy) || (shape.Catalog.IsForeign && (original.Equals(copy)
            || (original is DateTime time && time.ToUniversalTime() == ((DateTime)copy).ToUniversalTime())));

    // Plain JSON cannot mark a value as that of a listed converter, so it must not hold one.
    private Loss? InListed(object original, object copy, Shape shape) => isPlain
        ? Changed()
        : new ValueDiff(ValueRole.Request).Find(original, copy, ShapeCatalog.Foreign.Of(shape.Type));

    // A view comes back as a list. That is exact only if no command can change the objects that it uses.
    private Loss? InView(object original, Shape shape)
    {
        if (_sources?.Contains(original) == true) return Loss.OfView("also used by a LINQ query or view");
        if (!shape.IsView(original)) return null;

        // The application's class may add and look up items in its own way.
        var type = original.GetType();
        var hasOnlyItems = type.IsOfDotNet() || shape.HasOnlyItems;
        _sources ??= new(Types.ByReference);
        var sources = Types.Reach(original, one => one == original || (IsMutable(one) && _sources.Add(one)))
            .Skip(1).Where(IsMutable);
        return hasOnlyItems && !sources.Any(one => one is IStateMachine || _copies!.ContainsKey(one))
            ? null
            : Loss.OfView($"a {type.Display()}, which may compute its items from other data");

        bool IsMutable(object one) => !ShapeCatalog.Foreign.Of(one.GetType()).IsImmutable;
    }

    // A member of type object holds a value with a shape of its own.
    private Loss? InExact(object original, object copy, Shape shape) =>
        shape.ExactConverter!.AreSame(original, copy) ? null
        : shape.Type == typeof(object) && original.GetType() == copy.GetType()
            && original.GetType() != shape.Type
            ? Find(original, copy, shape.Catalog.Of(original.GetType()))
        : Changed();

    private Loss? InOpaque(object original, object copy, Shape shape)
    {
        if (shape.Catalog.IsForeign || original.Equals(copy)) return null;
        if (!shape.Type.IsMadeFrom(typeof(Lazy<>))) return Loss.OfType(shape);

        var value = shape.Type.GetProperty(nameof(Lazy<>.Value))!;
        return Find(value.GetValue(original), value.GetValue(copy), shape.Catalog.Of(value.PropertyType));
    }

    private Loss? InComposite(object original, object copy, Shape shape)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();

        if (!shape.Catalog.IsForeign && InIdentity(original, copy, shape) is { } lost) return lost;

        foreach (var member in shape.Members)
            if (InMember(original, copy, member) is { } loss) return loss.Under($".{member.Name}");
        if (shape.Container is not { } container) return null;

        foreach (var extra in shape.Catalog.IsForeign ? [] : container.Extras)
            if (!AreSame(extra.Get(original), extra.Get(copy), extra.Shape))
                return new Loss($"would lose its {extra.Name}. Keep its items in a collection of .NET.");
        if (original is Array { Rank: > 1 } grid
            && !Container.LengthsOf(grid).SequenceEqual(Container.LengthsOf((Array)copy)))
            return Changed();

        return InItems(original, copy, shape, container.IsOrdered, container.ComparerOf);
    }

    // A copy is no static instance, and has only the subscribers that its constructors add.
    private Loss? InIdentity(object original, object copy, Shape shape)
    {
        var statics = shape.Statics;
        if (original != copy && statics.ConstantName(original) is not null) return Changed();
        if (IsTrial) return null;
        if (isPlain && statics.NameOf(original) is not null) return Changed();

        // A first state in a static field is only the place where the value started.
        if (statics.MayHold(original) && (statics.IsFixed || original != _root)
            && (_unnamed ??= new()).GetOrAdd(shape, one => one.Statics.FindUnnamed()).Contains(original))
            return Loss.OfStatic(shape.Type);

        foreach (var one in role == ValueRole.State ? shape.Events : [])
            if (!Handlers(one, original).SequenceEqual(Handlers(one, copy)))
                return new Loss($"would lose a subscriber of {one.Name}. Call the subscriber directly, "
                    + "or use a computed property.");
        return null;
    }

    // An observer outside the state and its machine, such as a logger, belongs to one process.
    private IEnumerable<MethodInfo> Handlers(FieldInfo field, object owner) =>
        from handler in (field.GetValue(owner) as Delegate)?.GetInvocationList() ?? []
        let code = handler.Target?.GetType() ?? handler.Method.DeclaringType!
        let captured = Immutability.FieldsOf(code).Select(one => one.FieldType).Append(code.DeclaringType)
        where (code.Name[0] == '<' ? captured : [code]).Any(type => type?.IsOfDotNet() == false
            && (type.IsAssignableTo(typeof(IStateMachine))
                || _rootShape!.Parts.Append(_rootShape).Any(one => one.Type.IsAssignableTo(type))))
        select handler.Method;

    private Loss? InMember(object original, object copy, Slot member)
    {
        // The initializer has set the member. Another server, or a later version, may set another value.
        if (isPlain && !member.IsSetByJson)
        {
            var isFilled = member is { Json: not null, Shape: { HasIdentity: true, Type.IsArray: false } };
            if (role == ValueRole.State ? !isFilled : role == ValueRole.Message || member.IsAmbient)
                return Changed();
        }

        var value = member.Get(original);
        if (isPlain && value is not null) member.LazyGetter?.Invoke(copy);
        var loss = Find(value, member.Get(copy), member.Shape);
        return loss is not null && IsOmittedByAkka?.Invoke(member) == true ? null : loss;
    }

    // A member with a collection interface promises items and lookups, but no class.
    private Loss? InSequence(object original, object copy, Shape declared)
    {
        var (shape, other) = (declared.Of(original), declared.Of(copy));

        // The application's codec has already run a lazy sequence.
        if (declared.Catalog.IsForeign && shape.IsView(original)) return null;

        var hasLookups = !Array.Exists(declared.Subtypes, one => one.Shape.Type.IsArray);
        var isOrdered = declared.Container!.IsOrdered
            || (!hasLookups && shape.Container?.IsOrdered == true && other.Container?.IsOrdered == true);
        return InItems(
            original, copy, declared, isOrdered, at => hasLookups ? LookupOf(at, declared) : null);
    }

    private static object? LookupOf(object collection, Shape shape)
    {
        if (Containers.IsWrapper(collection.GetType()) && shape.Of(collection).Members is [var inner])
            return LookupOf(inner.Get(collection)!, inner.Shape);

        var comparer = shape.Catalog.Of(collection.GetType()).Container?.ComparerOf(collection);
        return StringComparer.Ordinal.Equals(comparer) ? null : comparer;
    }

    private Loss? InItems(object original, object copy, Shape shape, bool isOrdered, Func<object, object?> by)
    {
        if (!Comparers.AreSame(by(original), by(copy)))
            return new Loss("comes back with another comparer. " + Cure);

        var copies = shape.ItemsOf(copy).ToArray();
        var originals = shape.ItemsOf(original).Take(copies.Length + 1).ToArray();
        if (originals.Length != copies.Length)
            return new Loss("comes back with another number of items. " + Cure);
        if (!isOrdered) Pair(originals, copies, shape.Item);

        var hasFixedKeys = shape.Item.IsImmutable || ValueHash.ScalarKeyOf(shape.Item) is not null;
        var finds = isOrdered || hasFixedKeys ? null : shape.Container!.Finds;
        for (var at = 0; at < copies.Length; at++)
        {
            var loss = Find(originals[at], copies[at], shape.Item);
            if (loss is null && finds is not null && !finds(copy, copies[at]))
                loss = new Loss("is not found when it comes back. Compute its hash code from a fixed id.");
            if (loss is not null) return loss.Under(isOrdered ? $"[{at}]" : "[]");
        }

        return null;
    }

    // Different items can have one hash, so each of them looks for its own copy.
    private void Pair(object?[] originals, object?[] copies, Shape shape)
    {
        var key = ValueHash.ScalarKeyOf(shape);
        var (wanted, hashes) = (Array.ConvertAll(originals, HashOf), Array.ConvertAll(copies, HashOf));
        Array.Sort(wanted, originals);
        Array.Sort(hashes, copies);
        for (var at = 0; at + 1 < copies.Length; at++)
        {
            if (hashes[at + 1] != wanted[at] || originals[at] is not { } item) continue;

            var known = _copies?.GetValueOrDefault(item);
            for (var other = at; other < copies.Length && hashes[other] == wanted[at]; other++)
            {
                if (known is null ? !MayBeCopy(item, copies[other]) : known != copies[other]) continue;

                (copies[at], copies[other]) = (copies[other], copies[at]);
                break;
            }
        }

        ulong HashOf(object? one) => ValueHash.Near(key is null ? one : key.Get(one!), key?.Shape ?? shape);

        // Pairing within pairing could follow a cycle for ever.
        bool MayBeCopy(object item, object? copy) => _taken?.Contains(copy!) != true
            && ((IsTrial && role == ValueRole.Reply)
                || new ValueDiff(ValueRole.Reply) { IsTrial = true, IsConverted = IsConverted }
                    .Find(item, copy, shape) is null);
    }
}
