using Microsoft.CodeAnalysis;

namespace RaftAkka.ReleasedPrograms;

/// <summary>A test method of xunit, and the class that declares or inherits it.</summary>
internal sealed record OldTest(INamedTypeSymbol Class, IMethodSymbol Method)
{
    public string Name => $"{NameOf(Class)}.{Method.Name}";

    public static IEnumerable<OldTest> AllIn(Compilation compilation) =>
        from type in compilation.GetSymbolsWithName(_ => true, SymbolFilter.Type).OfType<INamedTypeSymbol>()
        where !type.IsAbstract
        from method in WithBases(type).SelectMany(owner => owner.GetMembers()).OfType<IMethodSymbol>()
        where method.GetAttributes().Any(IsFact)
        select new OldTest(type, method);

    private static bool IsFact(AttributeData attribute) =>
        WithBases(attribute.AttributeClass).Any(type => type.ToDisplayString() == "Xunit.FactAttribute");

    private static IEnumerable<INamedTypeSymbol> WithBases(INamedTypeSymbol? type) =>
        type is null ? [] : [type, .. WithBases(type.BaseType)];

    private static string NameOf(INamedTypeSymbol type) =>
        type.ContainingType is { } outer ? $"{NameOf(outer)}+{type.Name}" : type.ToDisplayString();
}
