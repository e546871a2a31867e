using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace RaftAkka.ReleasedPrograms;

/// <summary>A project of a release. Old.targets has written the compiler's arguments to its folder.</summary>
internal sealed class OldProject
{
    private readonly string _folder;

    public OldProject(string folder)
    {
        _folder = folder;
        var arguments = CSharpCommandLineParser.Default.Parse(
            [$"@{Path.Combine(folder, "compiler.rsp")}"], folder, sdkDirectory: null);
        var sources = arguments.SourceFiles.Select(file =>
            CSharpSyntaxTree.ParseText(File.ReadAllText(file.Path), arguments.ParseOptions, file.Path));
        var references = arguments.MetadataReferences
            .Select(file => MetadataReference.CreateFromFile(file.Reference));

        Today = CSharpCompilation.Create(
            arguments.CompilationName, sources, references, arguments.CompilationOptions);
    }

    /// <summary>The old sources with today's packages.</summary>
    public Compilation Today { get; }

    /// <summary>The same syntax trees, with these assemblies in place of today's.</summary>
    public Compilation With(string[] assemblies)
    {
        var names = assemblies.Select(Path.GetFileName).ToHashSet();
        var others = Today.References.Where(one => !names.Contains(Path.GetFileName(one.Display)));
        return Today.WithReferences(others)
            .AddReferences(assemblies.Select(file => MetadataReference.CreateFromFile(file)));
    }

    /// <summary>Copies the sources for the build. Errors and stack traces name the original lines.</summary>
    public void WriteSourcesWithout(IEnumerable<SyntaxNode> declarations)
    {
        var leftOut = declarations.ToLookup(node => node.SyntaxTree, node => node.Span);
        foreach (var (number, tree) in Today.SyntaxTrees.Index())
        {
            var text = tree.ToString().ToCharArray();
            foreach (var position in leftOut[tree].SelectMany(at => Enumerable.Range(at.Start, at.Length)))
                if (text[position] != '\n') text[position] = ' ';

            File.WriteAllText(
                Path.Combine(_folder, $"{number:D4}.cs"), $"#line 1 \"{tree.FilePath}\"\n{new string(text)}");
        }
    }
}
