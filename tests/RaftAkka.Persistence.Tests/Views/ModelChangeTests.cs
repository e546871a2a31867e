using Microsoft.Data.Sqlite;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A copy that is upgraded to another model ends with the same file as a new copy.</summary>
[Needs(Need.RealTime)]
public sealed class ModelChangeTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task After_a_random_change_of_the_model_the_kept_file_equals_a_new_build()
    {
        var changes = Enumerable.Range(1, Sweep.Of(whole: 60, part: 4)).Select(Change.Of).ToArray();
        await using (var old = Copy())
        {
            await old.BookAsync("a", 1, 2, 3, 4);
            foreach (var change in changes) await BuildAsync(old, $"kept{change.Seed}", change.Before);
        }

        var former = changes.Select(change => FileOf($"kept{change.Seed}")).ToArray();
        await using (var next = Copy())
        {
            await next.BookAsync("a", 5);
            foreach (var change in changes)
            {
                await BuildAsync(next, $"kept{change.Seed}", change.After);
                await BuildAsync(next, $"new{change.Seed}", change.After);
            }
        }

        foreach (var (change, file) in changes.Zip(former))
        {
            var kept = FileOf($"kept{change.Seed}");
            Assert.True(Dump(kept) == Dump(FileOf($"new{change.Seed}")), $"Seed {change.Seed} differs.");
            if (Depot.IndexFeatures.ContainsKey(change.Feature)) Assert.Equal(file, kept);
        }
    }

    public void Dispose() => _folder.Dispose();

    private static string Dump(string file)
    {
        const string Own = @"name NOT LIKE '\_\_RaftAkka%' ESCAPE '\'";
        using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        connection.Open();
        var tables = connection.Rows(
            $"SELECT name FROM sqlite_master WHERE type = 'table' AND {Own}", row => row.GetString(0));
        var lines = tables.Select(table => $"SELECT '{table}', * FROM {table}")
            .Append($"SELECT name, sql FROM sqlite_master WHERE {Own}")
            .SelectMany(sql => connection.Rows(
                sql, row => string.Join('|', Enumerable.Range(0, row.FieldCount).Select(row.GetValue))));
        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }

    private async Task BuildAsync(LedgerCopy copy, string name, string[] features)
    {
        Depot.Release.Value = Depot.With(features);
        copy.Views.Start<Depot, Depot.Packer>(name, _folder["views"], LedgerCopy.Options);
        await copy.Views.WaitForEndAsync(name, Patience.Limit);
        await Within.Eventually("other files are deleted", () => FilesOf(name).Length == 1);
    }

    private string[] FilesOf(string name) =>
        Directory.GetFiles(Path.Combine(_folder["views"], $"view-{name}"), "*.db");

    private string FileOf(string name) => Assert.Single(FilesOf(name));

    private LedgerCopy Copy() => new(At(_folder["journal"]), _folder["views"]);

    /// <summary>Adds one feature to some others, or takes it away.</summary>
    private sealed record Change(int Seed, string Feature, string[] Before, string[] After)
    {
        public static Change Of(int seed)
        {
            var random = new Random(seed);
            var kind = (seed % 4) switch
            {
                0 => Depot.IndexFeatures,
                1 => Depot.UniqueFeatures,
                _ => Depot.RowFeatures,
            };
            var feature = kind.Keys.ElementAt(random.Next(kind.Count));
            string[] without = [.. Depot.Features.Keys.Where(one => one != feature && random.Next(4) == 0)];
            return random.Next(2) == 0
                ? new(seed, feature, without, [.. without, feature])
                : new(seed, feature, [.. without, feature], without);
        }
    }
}
