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
            public static long Steps, StepsMax = long.MaxValue;
            public static bool IsOn(string mutant) =>
                ++Steps > StepsMax ? throw new System.InvalidOperationException("the mutant loops without end")
                : On is "" ? !Reached.GetOrAdd(mutant, true)
                : mutant == On;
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

    /// <summary>The mutants that compile, in their order.</summary>
    public IEnumerable<Mutant> Compiling(IReadOnlyList<Mutant> mutants)
    {
        // Each compilation binds the whole project's declarations anew, so it tries one mutant of every member.
        var rounds = mutants.GroupBy(mutant => MemberOf(mutant.Node)).SelectMany(member => member.Index())
            .GroupBy(place => place.Index, place => place.Item);
        return mutants.Except(rounds.SelectMany(Broken));
    }

    /// <summary>Writes the mutated assembly into the folder, and returns its path.</summary>
    public string Emit(IEnumerable<Mutant> mutants, string folder)
    {
        using var assembly = File.Create(Path.Combine(folder, $"{AssemblyName}.dll"));
        var result = With(mutants).Emit(assembly, manifestResources: _arguments.ManifestResources);
        if (!result.Success)
            throw new InvalidOperationException($"the mutants do not compile:\n{string.Join('\n', result.Diagnostics.Where(IsError))}");
        return assembly.Name;
    }

    void IAnalyzerAssemblyLoader.AddDependencyLocation(string fullPath)
    {
        // Assembly.LoadFrom finds dependencies beside the generator.
    }

    Assembly IAnalyzerAssemblyLoader.LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);

    private Compilation With(IEnumerable<Mutant> mutants) => mutants.GroupBy(mutant => mutant.Node.SyntaxTree)
        .Aggregate(_original, (compilation, file) => compilation.ReplaceSyntaxTree(file.Key, Mutate(file.Key, file)));

    private IEnumerable<Mutant> Broken(IEnumerable<Mutant> onePerMember)
    {
        var compilation = With(onePerMember);
        foreach (var mutant in onePerMember)
        {
            var file = compilation.SyntaxTrees.First(tree => tree.FilePath == mutant.Node.SyntaxTree.FilePath);
            var member = MembersOf(file)[MembersOf(mutant.Node.SyntaxTree).IndexOf(MemberOf(mutant.Node))];
            var errors = compilation.GetSemanticModel(file).GetDiagnostics(member.Span).Where(IsError);

            // A type is a member, too, and spans the errors of other mutants.
            if (errors.Any(error => MemberOf(file.GetRoot().FindNode(error.Location.SourceSpan)) == member))
                yield return mutant;
        }
    }

    private static MemberDeclarationSyntax MemberOf(SyntaxNode node) =>
        node.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;

    private static List<MemberDeclarationSyntax> MembersOf(SyntaxTree file) =>
        [.. file.GetRoot().DescendantNodes().OfType<MemberDeclarationSyntax>()];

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
