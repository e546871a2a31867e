using System.Reflection.Metadata;
using Newtonsoft.Json.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>
/// Finds the changes of a class that its serializer would accept silently. Going back to the meaning of any
/// earlier shape is no risk, because the cluster has already run with it.
/// </summary>
internal static class ShapeComparison
{
    /// <param name="type">Today's class.</param>
    /// <param name="serializer">The id of the serializer that all the shapes belong to.</param>
    /// <param name="payloads">The application's serializers and its upcaster.</param>
    /// <param name="today">The shape of today's class.</param>
    /// <param name="ran">The other shapes that have run, oldest first.</param>
    public static IReadOnlyList<ShapeRisk> RisksOf(
        Type type, int serializer, Payloads payloads, ClassShape today, IReadOnlyList<ClassShape> ran)
    {
        var known = ran.Where(one => one.Version == today.Version).ToList();
        if (known is []) return [];

        var isTyped = serializer == TypedValueSerializer.Id;
        var isWritten = payloads.SerializerOf(type).Identifier == serializer;
        var histories = TypeHistory.AllOf(today, known);
        Func<string, string> subtypeOf = isTyped ? name => name : name => SubtypeOf(name, payloads);

        // Group the risks by subject, because one type may occur in several places.
        var found =
            from history in histories
            from risk in MemberRisks.Of(history, isTyped, isWritten).Concat(ValueRisks.Of(history, isTyped))
            group (history, risk) by risk.Subject;
        return [.. found.Select(same => Merge([.. same], same.First().risk))];

        ShapeRisk Merge(List<(TypeHistory Type, TypeRisk Risk)> same, TypeRisk first) =>
            new(first.Subject, first.Text)
            {
                MayHaveWritten = writer => known.IndexOf(writer) is var index && (index < 0
                    || same.Exists(one => one.Type.Ran[index] is { } old && one.Risk.MayAffect(old))),
                IsWitness = first.Affects is null ? null : payload =>
                    StoredPart.AllOf(payload, histories[0], subtypeOf)
                        .Any(part => same.Exists(one => one.Type == part.Type && one.Risk.Affects!(part)))
                    && !GoesToUpcaster(payload, type, isTyped, payloads),
            };
    }

    // Akka's JSON stores the full name, which the binder may turn into a renamed class.
    private static string SubtypeOf(string stored, Payloads payloads)
    {
        var name = TypeName.Parse(stored);
        var binder = payloads.JsonBinder ?? new DefaultSerializationBinder();
        return DerivedTypes.NameOf(binder.BindToType(name.AssemblyName?.Name, name.FullName));
    }

    private static bool GoesToUpcaster(byte[] payload, Type type, bool isTyped, Payloads payloads)
    {
        if (payloads.Mender is null) return false;

        try
        {
            _ = isTyped
                ? payloads.TypedValues!.ReadAs(type, payload, type.Name)
                : payloads.Json.FromBinary(payload, type);
            return false;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return true;
        }
    }
}
