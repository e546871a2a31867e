using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace RaftAkka.Mutation;

/// <summary>Compiles a project in memory, with many mutants in one assembly. The sources on disk do not change.</summary>
internal sealed class MutantCompiler : IAnalyzerAssemblyLoader
{
    // One switch for the whole process, so that actors on other threads see it and count for the running test.
    // Only a run without a mutant records what it reaches.
    private const string Switch = """
        internal static class MutantSwitch
        {
            public static volatile string? On;
            public static readonly System.Collections.Concurrent.ConcurrentDictionary<string, bool> Reached = new();
            public static bool IsOn(string mutant) => On is "" ? !Reached.GetOrAdd(mutant, true) : mutant == On;
        }
        """;

    private readonly CSharpCommandLineArguments _arguments;
    private readonly Compilation _original;

    /// <param name="project">The project's folder.</param>
    /// <param name="arguments">The arguments that the build gives to the compiler.</param>
    public MutantCompiler(string project, IEnumerable<string> arguments)
    {
        _arguments = CSharpCommandLineParser.Default.Parse(arguments, project, sdkDirectory: null);
        var parsing = _arguments.ParseOptions.WithDocumentationMode(DocumentationMode.None);
        var compilation = CSharpCompilation.Create(
            _arguments.CompilationName,
            _arguments.SourceFiles.Select(file => CSharpSyntaxTree.ParseText(File.ReadAllText(file.Path), parsing, file.Path))
                .Append(CSharpSyntaxTree.ParseText(Switch, parsing)),
            _arguments.MetadataReferences.Select(reference => MetadataReference.CreateFromFile(reference.Reference)),
            _arguments.CompilationOptions.WithGeneralDiagnosticOption(ReportDiagnostic.Suppress));
        var generators = _arguments.AnalyzerReferences.SelectMany(
            reference => new AnalyzerFileReference(reference.FilePath, this).GetGenerators(LanguageNames.CSharp));
        CSharpGeneratorDriver.Create(generators, parseOptions: parsing)
            .RunGeneratorsAndUpdateCompilation(compilation, out _original, out _);
    }

    public string AssemblyName => _original.AssemblyName!;

    /// <summary>The mutants of a file or a folder.</summary>
    public IEnumerable<Mutant> MutantsIn(string path) => _original.SyntaxTrees
        .Where(file => file.FilePath == path || file.FilePath.StartsWith($"{path}/", StringComparison.Ordinal))
        .Where(file => !file.FilePath.StartsWith($"{path}/obj/", StringComparison.Ordinal))
        .SelectMany(Mutant.In);

    public bool Compiles(Mutant mutant)
    {
        var file = Mutate(mutant.Node.SyntaxTree, [mutant]);
        var member = file.GetRoot().FindToken(mutant.Node.SpanStart).Parent!.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;
        return !_original.ReplaceSyntaxTree(mutant.Node.SyntaxTree, file).GetSemanticModel(file).GetDiagnostics(member.Span).Any(IsError);
    }

    /// <summary>Writes the mutated assembly into the folder, and returns its path.</summary>
    public string Emit(IEnumerable<Mutant> mutants, string folder)
    {
        var mutated = mutants.GroupBy(mutant => mutant.Node.SyntaxTree)
            .Aggregate(_original, (compilation, file) => compilation.ReplaceSyntaxTree(file.Key, Mutate(file.Key, file)));
        using var assembly = File.Create(Path.Combine(folder, $"{AssemblyName}.dll"));
        var result = mutated.Emit(assembly, manifestResources: _arguments.ManifestResources);
        if (!result.Success)
            throw new InvalidOperationException($"the mutants do not compile:\n{string.Join('\n', result.Diagnostics.Where(IsError))}");
        return assembly.Name;
    }

    void IAnalyzerAssemblyLoader.AddDependencyLocation(string fullPath)
    {
        // Assembly.LoadFrom finds dependencies beside the generator.
    }

    Assembly IAnalyzerAssemblyLoader.LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);

    private static bool IsError(Diagnostic diagnostic) => diagnostic.Severity == DiagnosticSeverity.Error;

    private static SyntaxTree Mutate(SyntaxTree file, IEnumerable<Mutant> mutants)
    {
        // An operator is replaced before another mutant wraps its expression.
        var byNode = mutants.OrderBy(mutant => mutant.Change is "true" or "false").ToLookup(mutant => mutant.Node);
        var root = file.GetRoot().ReplaceNodes(
            byNode.Select(group => group.Key),
            (original, current) => byNode[original].Aggregate(current, (node, mutant) => mutant.ApplyTo(node)));
        return file.WithRootAndOptions(root, file.Options);
    }
}
