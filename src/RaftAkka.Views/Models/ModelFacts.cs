using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Models;

/// <summary>One metadata value of an EF Core model, such as <c>IsNullable</c> of <c>Order.Note</c>.</summary>
internal sealed record ModelFact(string Subject, string Question, string Answer);

/// <summary>
/// Describes a model by calling every parameterless member (a "question") of EF Core's public read-only
/// interfaces, and reading every annotation. Only the members listed here are left out, so even a feature
/// that this class does not know changes the description.
/// </summary>
internal sealed class ModelFacts
{
    // These members differ between patch releases of EF Core, return namespaces, or describe indexes.
    private static readonly HashSet<string> Ignored =
    [
        $"{nameof(IReadOnlyModel)}.{nameof(IReadOnlyModel.GetProductVersion)}",
        $"{nameof(IReadOnlyTypeBase)}.get_{nameof(IReadOnlyTypeBase.Name)}",
        $"{nameof(IReadOnlyTypeBase)}.{nameof(IReadOnlyTypeBase.DisplayName)}",
        $"{nameof(IReadOnlyEntityType)}.{nameof(IReadOnlyEntityType.GetIndexes)}",
        $"{nameof(IReadOnlyEntityType)}.{nameof(IReadOnlyEntityType.GetDeclaredIndexes)}",
        $"{nameof(IReadOnlyEntityType)}.{nameof(IReadOnlyEntityType.GetDerivedIndexes)}",
        $"{nameof(IReadOnlyProperty)}.{nameof(IReadOnlyProperty.IsIndex)}",
        $"{nameof(IReadOnlyProperty)}.{nameof(IReadOnlyProperty.IsUniqueIndex)}",
        $"{nameof(IReadOnlyProperty)}.{nameof(IReadOnlyProperty.GetContainingIndexes)}",

        // Each annotation is a fact of its own.
        $"{nameof(IReadOnlyAnnotatable)}.{nameof(IReadOnlyAnnotatable.GetAnnotations)}",
    ];

    // Default values are covered by GivenValues, which leaves out those that differ at each start.
    private static readonly string[] IgnoredAnnotations =
        ["ProductVersion", RelationalAnnotationNames.DefaultValue];

    private readonly HashSet<object> _known = new(ReferenceEqualityComparer.Instance);
    private readonly Queue<(object Part, string Name)> _unasked = new();
    private readonly HashSet<Type> _mapped = [];
    private readonly Dictionary<Type, MethodInfo[]> _questions = [];
    private readonly TypeShapes _types;
    private readonly ValueText _text;

    private ModelFacts(TypeShapes types) => (_types, _text) = (types, new ValueText(types, DescribePart));

    /// <summary>The facts are the same in each process, and under each culture.</summary>
    public static List<ModelFact> Of(IReadOnlyModel model, TypeShapes types) =>
        new ModelFacts(types).AskAll(model);

    // Keys, foreign keys and other parts without a name are described wherever they are mentioned.
    private static string? NameOf(object part) => part switch
    {
        IReadOnlyModel => "model",
        IReadOnlyComplexType type => $"{NameOf(type.ComplexProperty)}#",
        IReadOnlyEntityType type when type.FindOwnership()?.PrincipalToDependent is { } owner =>
            $"{NameOf(owner)}#",
        IReadOnlyEntityType type => type.ShortName(),
        IReadOnlyPropertyBase member => $"{NameOf(member.DeclaringType)}.{member.Name}",
        IReadOnlyElementType element => $"{NameOf(element.CollectionProperty)}[]",
        _ => null,
    };

    private static bool IsOfModel(Type contract) => contract == typeof(IQueryFilter)
        || (contract is { IsPublic: true, Namespace: { } space }
            && contract.Name.StartsWith("IReadOnly", StringComparison.Ordinal)
            && space.StartsWith(typeof(DbContext).Namespace!, StringComparison.Ordinal)
            && !space.EndsWith(".Internal", StringComparison.Ordinal));

    private static string NameOf(MethodInfo question) => $"{question.DeclaringType!.Name}.{question.Name}";

    private static bool IsQuestion(MethodInfo method) =>
        method is { IsStatic: false, IsGenericMethod: false } && method.GetParameters() is []
        && !Ignored.Contains(NameOf(method)) && IsSupported(method)
        && method.DeclaringType!.GetProperties().Where(one => one.GetMethod == method).All(IsSupported);

    // Excludes obsolete and internal members, such as the model's random id.
    private static bool IsSupported(MemberInfo member) => !member.IsDefined(typeof(ObsoleteAttribute))
        && !member.IsDefined(typeof(EntityFrameworkInternalAttribute));

    private List<ModelFact> AskAll(IReadOnlyModel model)
    {
        var facts = new List<ModelFact>();
        DescribePart(model);
        while (_unasked.TryDequeue(out var next))
            facts.AddRange(Ask(next.Part).Select(one => new ModelFact(next.Name, one.Question, one.Answer)));

        // List the members of unmapped types only. For a mapped type, the model already says which are
        // stored.
        while (_types.TryTakeMentioned(out var type))
            if (!_mapped.Contains(type))
                facts.Add(new(TypeShapes.NameOf(type), "members", TypeShapes.MembersOf(type, _text.Of)));
        return facts;
    }

    private string? DescribePart(object part)
    {
        if (NameOf(part) is not { } name)
            return QuestionsFor(part) is [] ? null : string.Join(' ', Ask(part).Select(one => one.Answer));

        if (part is IReadOnlyTypeBase type) _mapped.Add(type.ClrType);
        if (_known.Add(part)) _unasked.Enqueue((part, name));
        return name;
    }

    private IEnumerable<(string Question, string Answer)> Ask(object part)
    {
        foreach (var question in QuestionsFor(part))
            yield return (NameOf(question), _text.OfResult(() => question.Invoke(part, null)));

        var annotations = (part as IReadOnlyAnnotatable)?.GetAnnotations() ?? [];
        foreach (var annotation in annotations.OrderBy(one => one.Name, StringComparer.Ordinal))
            if (!IgnoredAnnotations.Contains(annotation.Name))
                yield return (annotation.Name, $"{annotation.Name} {_text.Of(annotation.Value)}");
    }

    private MethodInfo[] QuestionsFor(object part)
    {
        var type = part.GetType();
        if (_questions.TryGetValue(type, out var known)) return known;

        var methods = type.GetInterfaces().Where(IsOfModel).SelectMany(contract => contract.GetMethods());
        return _questions[type] = [.. methods.Where(IsQuestion).OrderBy(NameOf, StringComparer.Ordinal)];
    }
}
