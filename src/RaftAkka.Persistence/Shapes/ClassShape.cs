using System.Reflection;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Shapes;

internal sealed record ClassShape(string Hash, IReadOnlyList<Assembly> Assemblies)
{
    public static ClassShape? Of(Type type, int serializer, Payloads payloads) => null;
}

internal sealed record ShapeRisk(string Subject, string Text, bool NeedsWitness)
{
    public bool MayAffect(ClassShape writer) => false;

    public bool Affects(ReadOnlySpan<byte> payload) => false;
}

internal static class ShapeComparison
{
    public static IReadOnlyList<ShapeRisk> RisksOf(
        Type type, int serializer, Payloads payloads, ClassShape today, IReadOnlyList<ClassShape> ran) => [];
}
