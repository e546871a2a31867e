using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Lets System.Text.Json only collect the values of an object. <see cref="Construction"/> puts them in place,
/// as it does for the field format, so both formats accept the same changes of a type.
/// </summary>
internal sealed class PlainMembers(ShapeCatalog shapes, ReadGoal reading, bool skipsComputed)
{
    /// <summary>The values of the objects that this thread is reading.</summary>
    [field: ThreadStatic]
    public static Dictionary<object, List<(Slot Member, object? Value)>> Open =>
        field ??= new(ReferenceEqualityComparer.Instance);

    /// <summary>Changes a contract that only reads.</summary>
    public void AddTo(JsonTypeInfo contract)
    {
        if (contract is not { Kind: JsonTypeInfoKind.Object, ElementType: null, Type.IsAbstract: false }
            || shapes.Of(contract.Type) is not { Kind: ShapeKind.Composite, Container: null } shape)
            return;

        var (isMade, notify) = (contract.CreateObject is not null, contract.OnDeserialized);
        var constructor = contract.ConstructorAttributeProvider as ConstructorInfo;
        var isOpen = contract.Properties.Any(one => one.IsExtensionData);
        var comparer = contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : null;
        var taken = contract.Type.WithBases().Concat(contract.Type.GetInterfaces())
            .Select(one => shapes.ContractOf(one)?.PolymorphismOptions?.TypeDiscriminatorPropertyName)
            .ToHashSet(comparer);
        contract.CreateObject ??= () => RuntimeHelpers.GetUninitializedObject(contract.Type);
        contract.Properties.Clear();
        foreach (var (name, member) in StoredNames.Of(shape, isPlain: true))
        {
            var isUnknown = member is not null && member.Json?.Name != name
                && (isOpen || member.IsComputed || shapes.ContractOf(member.Type) is null);
            if (isUnknown || !taken.Add(name)) continue;

            // A computed property may show a collection in an ignored field.
            var isFilled = isMade && member is { Set: null, Behind: null or { IsSetByJson: false } }
                && (reading.Role == ValueRole.State || member.Json?.ObjectCreationHandling is not null);
            var isRead = member is { IsComputed: false } || (member is { IsChecked: true } && !skipsComputed)
                || (isFilled && shape.HasIgnoredFields && member!.Shape.Container is { } all
                    && member.Type.IsAssignableTo(typeof(ICollection<>).MakeGenericType(all.Item)));
            contract.Properties.Add(isRead
                ? Collecting(contract, name, member!, isFilled)
                : contract.CreateJsonPropertyInfo(typeof(object), name));
        }

        contract.OnDeserialized = owner =>
        {
            Open.Remove(owner, out var values);
            shape.Construction.Complete(owner, values ?? [], reading, isMade, constructor);
            notify?.Invoke(owner);
        };
    }

    private JsonPropertyInfo Collecting(JsonTypeInfo contract, string name, Slot member, bool isFilled)
    {
        // System.Text.Json would drop the equal items of a list that has become a set.
        var list = member.Type.Name.EndsWith("Set`1", StringComparison.Ordinal) && member.Type.IsOfDotNet()
            && contract.Options.ReferenceHandler != ReferenceHandler.Preserve
            && member.Shape.Container is { } set ? typeof(List<>).MakeGenericType(set.Item) : null;
        var property = contract.CreateJsonPropertyInfo(list ?? member.Type, name);
        if (member.Json?.PropertyType == member.Type) property.CustomConverter = member.Json.CustomConverter;
        property.IsExtensionData = member.Json?.IsExtensionData == true;
        property.Set = (owner, value) => Add(owner, list is not null && value is IList items
            ? member.Shape.Collect([.. items], comparer: null, Emptied(owner))
            : value);
        property.Get = owner => property.IsExtensionData
            ? Open.GetValueOrDefault(owner)?.Find(one => one.Member == member).Value
            : list is null && Emptied(owner) is { } kept ? Add(owner, kept) : null;
        return property;

        object? Add(object owner, object? value)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(Open, owner, out _) ??= []).Add((member, value));
            return value;
        }

        // In a state, the object of a get-only property stays, with its comparer, and gets the content.
        object? Emptied(object owner)
        {
            if (!isFilled) return null;

            member.Behind?.LazyGetter?.Invoke(owner);
            var kept = (member.Behind ?? member).Get(owner);
            if (kept is null || shapes.ContractOf(kept.GetType())?.CreateObject is null) return null;

            if (kept is IEnumerable) PlainJson.Clear(kept.GetType())?.Invoke(kept, null);
            return kept;
        }
    }
}
