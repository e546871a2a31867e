namespace RaftAkka.Testing;

/// <summary>The files of the repository that these tests were built from.</summary>
internal static class Checkout
{
    private static readonly string[] NotOurs = ["bin", "obj", ".git", "TestResults", "node_modules"];

    public static string Root { get; } = FindRoot();

    /// <summary>Where the scripts leave their results. The site among them has a copy of every page.</summary>
    private static string ScriptOutput { get; } = PathOf("out");

    /// <summary>The template's project. The projects inside it only build as a new application.</summary>
    public static string Templates { get; } = PathOf("src", "RaftAkka.Templates");

    /// <summary>The names of the projects in <c>src</c> that ship an assembly.</summary>
    public static IEnumerable<string> ProjectsWithCode =>
        Directory.EnumerateDirectories(PathOf("src"), "RaftAkka*").Except([Templates])
            .Select(folder => Path.GetFileName(folder));

    /// <summary>The project <c>RaftAkka</c>, and the libraries of its own that it is built on.</summary>
    public static string[] CoreProjects { get; } =
        ["RaftAkka", "RaftAkka.Runtime", "RaftAkka.Storage", "RaftAkka.Values"];

    public static IEnumerable<string> CoreSources =>
        CoreProjects.SelectMany(project => Files(PathOf("src", project), ".cs"));

    public static bool IsOfTemplate(string file) => file.StartsWith(Templates, StringComparison.Ordinal);

    public static string PathOf(params string[] parts) => Path.Combine([Root, .. parts]);

    /// <summary>All files below a folder with one of the endings, without what the build makes.</summary>
    public static IEnumerable<string> Files(string folder, params string[] endings) =>
        Directory.EnumerateFiles(folder)
            .Where(file => endings.Any(ending => file.EndsWith(ending, StringComparison.Ordinal)))
            .Concat(Directory.EnumerateDirectories(folder)
                .Where(inner => !NotOurs.Contains(Path.GetFileName(inner)) && inner != ScriptOutput)
                .SelectMany(inner => Files(inner, endings)))
            .Order(StringComparer.Ordinal);

    public static string Shown(string file) => Path.GetRelativePath(Root, file);

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "RaftAkka.sln")))
            folder = folder.Parent;
        return folder?.FullName
            ?? throw new InvalidOperationException($"no RaftAkka.sln in any folder above {AppContext.BaseDirectory}");
    }
}
