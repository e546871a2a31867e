using Mono.Cecil;
using Mono.Cecil.Rocks;

namespace RaftAkka.Repository.Tests;

/// <summary>Reads from compiled code what a type needs of other assemblies.</summary>
internal static class UsedSymbols
{
    /// <param name="type">Its nested types count, too, and so do its lambdas.</param>
    /// <param name="assemblies">The beginning of the names of the assemblies that matter.</param>
    /// <returns>Documentation ids: those of the symbols, and of their types and namespaces.</returns>
    public static IEnumerable<string> Of(TypeDefinition type, string assemblies) =>
        NamedBy(type).Distinct().SelectMany(PartsOf).Distinct()
            .Where(part => (part as TypeReference ?? part.DeclaringType).Scope.Name
                .StartsWith(assemblies, StringComparison.Ordinal))
            .SelectMany(part => IdsOf(part.Resolve())).Distinct();

    private static IEnumerable<MemberReference?> NamedBy(TypeDefinition type) =>
    [
        type.BaseType,
        .. type.Interfaces.Select(implemented => implemented.InterfaceType),
        .. type.Fields,
        .. type.Methods,
        .. type.Methods.Where(method => method.IsVirtual).Select(method => method.GetBaseMethod()),
        .. type.Methods.Where(method => method.HasBody).SelectMany(method => method.Body.Instructions)
            .Select(instruction => instruction.Operand).OfType<MemberReference>(),
        .. type.NestedTypes.SelectMany(NamedBy),
    ];

    // A call is bound to the types in its signature, even if the source names none of them.
    private static IEnumerable<MemberReference> PartsOf(MemberReference? symbol) => symbol switch
    {
        null or GenericParameter or FunctionPointerType => [],
        GenericInstanceType type => [type.ElementType, .. type.GenericArguments.SelectMany(PartsOf)],
        TypeSpecification type => PartsOf(type.ElementType),
        GenericInstanceMethod method =>
            [.. PartsOf(method.ElementMethod), .. method.GenericArguments.SelectMany(PartsOf)],
        MethodReference method =>
        [
            method, .. PartsOf(method.DeclaringType), .. PartsOf(method.ReturnType),
            .. method.Parameters.SelectMany(parameter => PartsOf(parameter.ParameterType)),
        ],
        FieldReference field => [field, .. PartsOf(field.FieldType)],
        _ => [symbol],
    };

    private static IEnumerable<string> IdsOf(IMemberDefinition symbol)
    {
        var id = DocCommentId.GetDocCommentId(symbol);
        if (symbol is TypeDefinition { IsNested: false } type) return [id, $"N:{type.Namespace}"];

        IMemberDefinition? property = symbol.DeclaringType.Properties
            .FirstOrDefault(one => one.GetMethod == symbol || one.SetMethod == symbol);
        return [id, .. IdsOf(property ?? symbol.DeclaringType)];
    }
}
