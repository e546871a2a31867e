using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Caching.Memory;
using RaftAkka.Typed;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>Extracts from an EF Core model everything that affects a view's rows.</summary>
internal sealed class ViewModel
{
    private readonly TypeShapes _types = new();
    private readonly ModelSchema _schema;
    private readonly GivenValues _given;
    private readonly List<string> _facts;

    public ViewModel(DbContext context)
    {
        // Use the design-time model, because the runtime model lacks seed data, collations and more.
        var model = context.GetService<IDesignTimeModel>().Model;
        var again = TryCreateAgain(context) ?? model;
        _schema = new ModelSchema(context, model);
        BatchObstacle = BatchObstacles.Of(model).FirstOrDefault();
        _facts = [.. StableFacts(model, again).Order(StringComparer.Ordinal)];
        _given = new GivenValues(model, again);
        var invented = ReplayedCode.IsExempt(context.GetType())
            ? []
            : InventedValues.InColumns(_schema, _given);
        Mistakes = [.. InventedValues.InKeys(model), .. invented];
    }

    /// <summary>
    /// The reasons why this model would give different rows on each instance. Each fails the start.
    /// </summary>
    public IReadOnlyList<string> Mistakes { get; }

    /// <summary>
    /// The model feature that forces events to be handled one at a time; null if there is none.
    /// </summary>
    public string? BatchObstacle { get; }

    public ViewCode Code => _types.Code;

    /// <param name="settings">All else that decides the rows, apart from the events.</param>
    public FileLayout LayoutWith(IEnumerable<LayoutPart> settings)
    {
        // Unique indexes are part of the layout, because they affect the rows: a past event may have violated
        // one, and the handler may rely on such a violation.
        var constraints = _schema.Indexes.Select(index => index.Constraint).OfType<string>();
        var seeds = _given.SeedRows.Select(row => string.Join<GivenValue>(' ', row));

        // A major version may store values differently, as version 8 did with enums in JSON.
        var major = typeof(DbContext).Assembly.GetName().Version!.Major;
        LayoutPart[] parts =
        [
            .. settings,
            new("the major version of EF Core", [$"{major}"]),
            new("the tables", _schema.Statements),
            new("the unique indexes", constraints.Order(StringComparer.Ordinal)),
            new("the defaults", _given.Defaults.Select(value => $"{value}").Order(StringComparer.Ordinal)),
            new("the seed data", seeds.Order(StringComparer.Ordinal)),
            new("the model's mapping (with its converters, filters and their captured values)", _facts),
        ];
        return new FileLayout(parts, _schema.Indexes);
    }

    private static IModel? TryCreateAgain(DbContext context)
    {
        try
        {
            using var empty = new MemoryCache(new MemoryCacheOptions());
            return new ModelSource(context.GetService<ModelSourceDependencies>() with { MemoryCache = empty })
                .GetModel(context, context.GetService<ModelCreationDependencies>(), designTime: true);
        }
        catch (Exception)
        {
            // A second OnModelCreating call may fail, because applications may rely on EF Core calling it
            // only once.
            return null;
        }
    }

    // Masks the values that differ between two creations of the model, such as a random salt or a time that a
    // converter or filter has captured. They would otherwise cause a rebuild at each start.
    private IEnumerable<string> StableFacts(IModel model, IModel again)
    {
        var others = ModelFacts.Of(again, new TypeShapes()).ToLookup(fact => (fact.Subject, fact.Question));
        foreach (var (subject, question, answer) in ModelFacts.Of(model, _types))
        {
            var isSame = others[(subject, question)].Any(other => other.Answer == answer);
            var second = isSame ? null : others[(subject, question)].FirstOrDefault();
            yield return $"{subject} {question} {(second is null ? answer : Common(answer, second.Answer))}";
        }
    }

    private static string Common(string answer, string second)
    {
        var (words, others) = (answer.Split(' '), second.Split(' '));
        return words.Length == others.Length
            ? string.Join(' ', words.Zip(others, (word, other) => word == other ? word : "varies"))
            : answer;
    }
}
