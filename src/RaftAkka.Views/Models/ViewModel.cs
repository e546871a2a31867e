using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Caching.Memory;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>What the model of EF Core means for the rows of a view.</summary>
internal sealed class ViewModel
{
    private readonly ModelSchema _schema;
    private readonly List<string> _facts;
    private readonly Dictionary<TableColumn, ColumnConstraint> _constrained;

    public ViewModel(DbContext context)
    {
        // The model for run time lacks seed data, collations and more.
        var model = context.GetService<IDesignTimeModel>().Model;
        var again = TryCreateAgain(context) ?? model;
        _schema = new ModelSchema(context, model);
        _constrained = ConstrainedColumns.Of(model);
        _facts = [.. StableFacts(model, again).Order(StringComparer.Ordinal)];
        Mistakes = [.. new InventedValues(model, again).Mistakes(_schema)];
    }

    /// <summary>Says why copies with this model would differ.</summary>
    public IReadOnlyList<string> Mistakes { get; }

    /// <param name="settings">All else that decides the rows, apart from the events.</param>
    public FileLayout LayoutWith(IEnumerable<string> settings)
    {
        // A unique index decides rows: a past event may have violated it, or the handler may rely on that.
        var constraints = _schema.Indexes.Select(index => index.Constraint).OfType<string>();

        // A major version may store values differently, as version 8 did with enums in JSON.
        string[] parts =
        [
            .. settings, $"EF Core {typeof(DbContext).Assembly.GetName().Version!.Major}",
            .. _schema.Statements, .. constraints.Order(StringComparer.Ordinal), .. _facts,
        ];
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts)));
        return new FileLayout(Convert.ToHexStringLower(hash, 0, 8), _schema.Indexes, _constrained);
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

    // A converter may capture an object with a random part, such as a cipher. Such words would build the view
    // at each start. The stored seed data and defaults are in the statements, which lose no word.
    private static IEnumerable<string> StableFacts(IModel model, IModel again)
    {
        var others = ModelFacts.Of(again).ToLookup(fact => (fact.Subject, fact.Question));
        foreach (var (subject, question, answer) in ModelFacts.Of(model))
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
