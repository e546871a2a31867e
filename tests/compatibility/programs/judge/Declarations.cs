using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace RaftAkka.ReleasedPrograms;

/// <summary>
/// The pieces of a project that can be left out, and which of them needs which. A piece is a type, a member,
/// a using directive, or a case of the entry point's switch.
/// </summary>
internal sealed class Declarations
{
    private readonly Compilation _compilation;
    private readonly ILookup<SyntaxNode, ISymbol> _named;
    private readonly ILookup<SyntaxNode, SyntaxNode> _users;

    public Declarations(Compilation compilation)
    {
        _compilation = compilation;
        var uses = compilation.SyntaxTrees.SelectMany(UsesIn).ToList();
        _named = uses.ToLookup(use => use.User, use => use.Symbol);
        _users = uses.SelectMany(use => Of(use.Symbol), (use, used) => (use.User, Used: used))
            .ToLookup(use => use.Used, use => use.User);
    }

    public static SyntaxNode? Around(SyntaxNode node) => node.AncestorsAndSelf().FirstOrDefault(IsPiece);

    public static IEnumerable<SyntaxNode> Of(ISymbol symbol) =>
        symbol.DeclaringSyntaxReferences.Select(at => Around(at.GetSyntax())).OfType<SyntaxNode>();

    public IEnumerable<ISymbol> NamedBy(SyntaxNode declaration) => _named[declaration];

    /// <summary>What would not compile without a declaration, or would behave otherwise.</summary>
    public IEnumerable<SyntaxNode> Needing(SyntaxNode declaration)
    {
        var symbol = _compilation.GetSemanticModel(declaration.SyntaxTree).GetDeclaredSymbol(declaration);
        var owners = symbol is not null && IsCalledWithoutItsName(symbol) ? Of(symbol.ContainingType) : [];
        return [.. _users[declaration], .. declaration.ChildNodes().Where(IsPiece), .. owners];
    }

    private static bool IsPiece(SyntaxNode node) => node
        is UsingDirectiveSyntax
        or SwitchSectionSyntax { Parent.Parent: GlobalStatementSyntax }
        or MemberDeclarationSyntax and not (BaseNamespaceDeclarationSyntax or EnumMemberDeclarationSyntax);

    private static bool IsCalledWithoutItsName(ISymbol member) =>
        member.IsOverride
        || member.IsAbstract && member is not ITypeSymbol
        || member is IMethodSymbol { MethodKind: not MethodKind.Ordinary }
        || ImplementsInterface(member);

    private static bool ImplementsInterface(ISymbol member) =>
        member.ContainingType is { } type
        && type.AllInterfaces.SelectMany(contract => contract.GetMembers())
            .Select(type.FindImplementationForInterfaceMember)
            .Contains(member, SymbolEqualityComparer.Default);

    private IEnumerable<(SyntaxNode User, ISymbol Symbol)> UsesIn(SyntaxTree tree)
    {
        var model = _compilation.GetSemanticModel(tree);
        foreach (var node in tree.GetRoot().DescendantNodes())
        {
            if (node is not (SimpleNameSyntax or BaseObjectCreationExpressionSyntax)) continue;
            if (Around(node) is not { } user) continue;

            // A method in nameof has only candidates.
            var found = model.GetSymbolInfo(node);
            foreach (var symbol in found.Symbol is null ? found.CandidateSymbols : [found.Symbol])
                if (symbol is not INamespaceSymbol) yield return (user, symbol);
        }
    }
}
