using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;

namespace RaftAkka.Typed;

/// <summary>
/// Tells the application's projects from the packages that it uses, as its build has recorded them in its
/// <c>deps.json</c>. A program that is published as a single file has no such file, and so no known project.
/// </summary>
internal static class ApplicationProjects
{
    private static readonly HashSet<string?> Names = Read();

    public static bool Include(Assembly assembly) => Names.Contains(assembly.GetName().Name);

    [SuppressMessage("ApiDesign", "RS0030", Justification = "The file is a constant part of the program.")]
    private static HashSet<string?> Read()
    {
        var path = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string)?.Split(';')[0];
        if (!File.Exists(path)) return [];

        using var file = JsonDocument.Parse(File.ReadAllText(path));
        var libraries = file.RootElement.GetProperty("libraries");

        // RaftAkka is a project too if the application builds it from its source.
        return
        [
            .. from target in file.RootElement.GetProperty("targets").EnumerateObject()
               from library in target.Value.EnumerateObject()
               where libraries.GetProperty(library.Name).GetProperty("type").ValueEquals("project")
                   && library.Value.TryGetProperty("runtime", out _)
               from assembly in library.Value.GetProperty("runtime").EnumerateObject()
               where !assembly.Name.StartsWith("RaftAkka.", StringComparison.Ordinal)
               select Path.GetFileNameWithoutExtension(assembly.Name),
        ];
    }
}
