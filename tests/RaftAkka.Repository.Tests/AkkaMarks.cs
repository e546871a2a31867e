using System.Text.RegularExpressions;
using System.Xml.Linq;
using Mono.Cecil;
using static Mono.Cecil.Rocks.DocCommentId;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// Finds what Akka exposes but calls internal: by <c>[InternalApi]</c>, by a namespace <c>Internal</c>, or by
/// a line of its documentation that begins with "INTERNAL" or "Internal API".
/// </summary>
internal static partial class AkkaMarks
{
    /// <returns>Documentation ids. That of a namespace or a type stands for all that it contains.</returns>
    public static IEnumerable<string> FindAll() =>
        Directory.EnumerateFiles(AppContext.BaseDirectory, "Akka*.dll")
            .Where(file => !Path.GetFileName(file).StartsWith("Akka.TestKit", StringComparison.Ordinal))
            .SelectMany(FindIn).Distinct().Order(StringComparer.Ordinal);

    private static List<string> FindIn(string assembly)
    {
        var documented = XDocument.Load(Path.ChangeExtension(assembly, "xml")).Descendants("member")
            .Where(member => member.Elements().Any(part => Notice().IsMatch(part.Value)))
            .Select(member => member.Attribute("name")!.Value).ToHashSet();

        using var module = ModuleDefinition.ReadModule(assembly);
        return
        [
            .. module.Types.Where(type => type.IsPublic).SelectMany(type =>
                type.Namespace.Split('.').Contains("Internal")
                    ? [$"N:{type.Namespace}"]
                    : FindIn(type, documented)),
        ];
    }

    private static IEnumerable<string> FindIn(IMemberDefinition member, HashSet<string> documented)
    {
        var id = GetDocCommentId(member);
        if (documented.Contains(id)
            || member.CustomAttributes.Any(mark => mark.AttributeType.Name == "InternalApiAttribute"))
            return [id];

        return member is TypeDefinition type
            ? ExposedBy(type).SelectMany(inner => FindIn(inner, documented))
            : [];
    }

    private static IEnumerable<IMemberDefinition> ExposedBy(TypeDefinition type) =>
    [
        .. type.NestedTypes.Where(one =>
            one.IsNestedPublic || one.IsNestedFamily || one.IsNestedFamilyOrAssembly),
        .. type.Fields.Where(field => field.IsPublic || field.IsFamily || field.IsFamilyOrAssembly),
        .. type.Properties.Where(property => IsExposed(property.GetMethod ?? property.SetMethod)),
        .. type.Methods.Where(IsExposed),
    ];

    private static bool IsExposed(MethodDefinition method) =>
        method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly;

    [GeneratedRegex(@"^ *(INTERNAL|Internal API)\b", RegexOptions.Multiline)]
    private static partial Regex Notice();
}
