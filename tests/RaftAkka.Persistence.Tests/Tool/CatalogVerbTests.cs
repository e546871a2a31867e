using RaftAkka.JournalTesting;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class CatalogVerbTests : Copying.Moving
{
    [Fact]
    public async Task An_accepted_change_is_listed()
    {
        await using (var application = Raft()) await application.WriteAsync("a", "pear");
        var tool = JournalTool.Patient("--data", Folder["raft"]);

        Assert.Equal(
            ["The change 0123abaf is accepted."], await tool.LinesAsync("catalog", "accept", "0123abaf"));

        Assert.Contains("accepted\t0123abaf\t1\t{}", await tool.LinesAsync("catalog"));
        Assert.Contains(
            """{"kind":"accepted","subject":"0123abaf","offset":1,"value":{}}""",
            await tool.LinesAsync("catalog", "--json"));
    }

    [Fact]
    public async Task A_mistake_accepts_nothing()
    {
        await using (var application = Raft()) await application.WriteAsync("a", "pear");
        var tool = JournalTool.Patient("--data", Folder["raft"]);

        await tool.FailsAsync(2, "invalid code 'Invoice'", "catalog", "accept", "Invoice");
        await tool.FailsAsync(2, "invalid code", "catalog", "accept", "0123acaf");
        await tool.FailsAsync(2, "after 'accept'", "catalog", "--json", "accept", "0123abaf");

        Assert.DoesNotContain(
            await tool.LinesAsync("catalog"), line => line.StartsWith("accepted", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_journal_that_holds_its_level_back_serves_without_a_catalog()
    {
        await using (var application = Raft(more: "\nhold-feature-level = on"))
            await application.WriteAsync("a", "pear");
        var tool = JournalTool.Patient("--data", Folder["raft"]);

        await tool.FailsAsync(1, "has no catalog", "catalog", "accept", "0123abaf");
        await tool.FailsAsync(1, "has no catalog", "catalog");
    }
}
