using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads plain JSON into a class that System.Text.Json cannot create. The JSON is from an earlier version of
/// the application, in which the class had no second constructor yet, or a public one.
/// </summary>
internal static class ChangedConstructors
{
    /// <summary>Changes a contract that only reads, so that it sets the fields.</summary>
    public static void AddTo(JsonTypeInfo contract, ShapeCatalog shapes)
    {
        if (contract is not { Kind: JsonTypeInfoKind.Object, CreateObject: null, Type.IsAbstract: false }
            || contract.ConstructorAttributeProvider is not null || contract.Type.IsOfDotNet()
            || shapes.Of(contract.Type) is not { Kind: ShapeKind.Composite } shape)
            return;

        // Only a property that is named like its field surely has the field's value.
        var stored = contract.Properties
            .Select(one => (Property: one, Member: MemberOf(one)))
            .Where(one => one.Member is not null || one.Property.Set is not null).ToList();
        if (!stored.TrueForAll(one => one.Member is not null
            && Construction.AreAlike(one.Member.Name, (one.Property.AttributeProvider as MemberInfo)?.Name)))
            return;

        var read = new ConditionalWeakTable<object, List<(Slot, object?)>>();
        foreach (var (property, member) in stored)
        {
            property.Set = (owner, value) => read.GetOrCreateValue(owner).Add((member!, value));
            property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        }

        contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(contract.Type);
        contract.OnDeserializing = null;
        var notify = shape.HasIgnoredFields ? null : contract.OnDeserialized;   // Or Complete does it.
        contract.OnDeserialized = owner =>
        {
            shape.Construction.Complete(owner, read.GetOrCreateValue(owner));
            read.Remove(owner);
            notify?.Invoke(owner);
        };

        Slot? MemberOf(JsonPropertyInfo of) => Array.Find(shape.Members, one => one.Json?.Name == of.Name);
    }
}
