using RaftAkka.Compatibility;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Hosting.Tests.ReleasedData.Entities;

/// <summary>
/// The scenarios of <c>tests/compatibility/writer/Entities</c>. Only 0.6.0 to 0.8.0 can compile their code.
/// </summary>
internal static class EntityScenarios
{
    private static readonly string[] CommandIds = ["deleted", "in the checkpoint", "in the log, größer"];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Recorded("journal-command-ids") with { Read = ReadCommandIdsAsync },
        Recorded("journal-entities"), Recorded("journal-entities-typed"), Recorded("journal-entities-json"),
    ];

    /// <summary>Whether entities gave the fixture's answers. The tests in this folder read those.</summary>
    public static bool NeedsAggregates(string fixture) =>
        fixture.StartsWith("journal-entities", StringComparison.Ordinal);

    private static Scenario Recorded(string name) =>
        new(name, _ => throw new NotSupportedException($"Only an entity can write {name}."))
        {
            Machine = () => new JournalMachine(),
            Read = _ => throw new NotSupportedException($"Read {name} with aggregates."),
        };

    private static async Task<ClientView> ReadCommandIdsAsync(LoopbackCluster cluster)
    {
        await using var application = new JournalApplication(cluster);
        var asked = new ReadOutcomes("anna"u8.ToArray(), [.. CommandIds.Select(id => new CommandKey(id))]);
        var status = await new JournalClient(cluster.Client).QueryAsync(asked, default);
        return new ClientView
        {
            ["recovery"] = await application.AskAsync<List<string>>("anna", new Account.Show()),
            ["command ids"] = [.. CommandIds.Where((_, index) => status.Keys[index] is not null)],
        };
    }
}
