using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Caching.Memory;
using RaftAkka.Typed;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>What the model of EF Core means for the rows of a view.</summary>
internal sealed class ViewModel
{
    private readonly TypeShapes _types = new();
    private readonly ModelSchema _schema;
    private readonly GivenValues _given;
    private readonly List<string> _facts;

    public ViewModel(DbContext context)
    {
        // The model for run time lacks seed data, collations and more.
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

    /// <summary>Says why copies with this model would differ, and cannot start.</summary>
    public IReadOnlyList<string> Mistakes { get; }

    /// <summary>Names a part that makes events come one at a time; null if the model has none.</summary>
    public string? BatchObstacle { get; }

    public ViewCode Code => _types.Code;

    /// <param name="settings">All else that decides the rows, apart from the events.</param>
    public FileLayout LayoutWith(IEnumerable<LayoutPart> settings)
    {
        // A unique index decides rows: a past event may have violated it, or the handler may rely on that.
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
            // EF Core calls OnModelCreating once, and an application may rely on that.
            return null;
        }
    }

    // OnModelCreating may let a converter or a filter capture a random salt or the time. Such words would
    // build the view at each start.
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
