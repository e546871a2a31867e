using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Wire;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class ProjectionVerbsTests
{
    [Fact]
    public async Task The_verbs_show_pause_reset_and_remove_a_projection()
    {
        using var folder = new TempFolder();
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await using var application = DiaryApplication.Start(
            DiaryApplication.At(folder["n1"])
            + $"id = n1, members = [{{ id = n1, address = \"{address}\" }}]");
        var tool = JournalTool.Patient("--seed", address);
        await application.WriteAsync("a", new Tagged(1, ["t"]), new Tagged(2, ["t"]));
        foreach (var command in SkipTheFirstEvent()) await application.Client.ExecuteAsync(command);

        Assert.Matches("^sales\tt\tfailing\t1\t1\t[0-9.]+\t1\tno database$", await LineAsync("list"));
        Assert.Matches("^1\ta\t1\t0001[^\t]+\tbad\\\\n$", await LineAsync("skipped", "sales"));
        var terminal = new JournalTool("--seed", address) { IsPatient = true, IsTerminal = true };
        var table = await terminal.LinesAsync("projections", "list");
        Assert.StartsWith("NAME    TAG     STATE   WORKERS", table[0]);
        Assert.StartsWith("sales\tt\tfailing\t1", table[1]);
        Assert.StartsWith("{", Assert.Single(await terminal.LinesAsync("projections", "list", "--json")));
        var status = await tool.LinesAsync("status");
        Assert.StartsWith("The projection 'sales' is failing. It is at offset 1 of 2", status[^1]);
        Assert.DoesNotContain(status, line => line.Contains("no database", StringComparison.Ordinal));
        Assert.Contains(
            "\"journalProblems\":[\"The projection", (await tool.LinesAsync("status", "--json"))[0]);
        Assert.Equal("""{"key":"tea","total":2.50}""", await LineAsync("totals", "sales", "--json"));
        Assert.Equal("tea\t2.50", await LineAsync("totals", "sales", "--prefix", "te"));
        await LineAsync("reset", "sales", "--after", "end");
        await LineAsync("reset", "sales", "--after", "END", "--timeout", "2 Minutes");
        Assert.Equal("The projection 'sales' is paused.", await LineAsync("pause", "sales"));
        Assert.Equal("sales\tt\tpaused\t1\t2\t0\t0\t", await LineAsync("list"));
        await LineAsync("resume", "sales");
        Assert.Contains("\"state\":\"current\"", await LineAsync("list", "--json"));

        await tool.FailsAsync(1, "beyond the journal's end", "projections", "reset", "sales", "--after", "3");
        Assert.EndsWith("is reset.", await LineAsync("reset", "sales", "--repeat-effects"));
        await tool.FailsAsync(2, "invalid --after", "projections", "reset", "sales", "--after", "soon");
        await tool.FailsAsync(1, "cannot wait for", "projections", "drop-class", "sales", "Fee");
        var entry = new ReaderEntry("shop", Listed: [new(1, "Fee")], Converted: []);
        CatalogEntry[] list =
        [
            CatalogValues.EntryOf("reader/projection/sales/0", entry),
            CatalogValues.EntryOf("reader/projection/sales/1", entry with { Listed = [new(1, "Paid")] }),
        ];
        await application.Client.ExecuteAsync(new ChangeCatalog(CatalogEntry.Encode(list)).Encode());
        Assert.EndsWith("no longer waits for the class Fee.", await LineAsync("drop-class", "sales", "Fee"));
        await LineAsync("remove", "sales");
        await tool.FailsAsync(1, "has no projection 'sales'", "projections", "pause", "sales");

        async Task<string> LineAsync(params string[] words) =>
            Assert.Single(await tool.LinesAsync(["projections", .. words]));
    }

    [Fact]
    public async Task Skip_passes_over_one_event_of_a_stopped_application()
    {
        using var folder = new TempFolder();
        await using (var application = DiaryApplication.Start(DiaryApplication.At(folder["n1"])))
        {
            await application.WriteAsync("a", [.. Enumerable.Range(1, 3).Select(n => new Tagged(n, ["t"]))]);
            foreach (var command in SkipTheFirstEvent()) await application.Client.ExecuteAsync(command);
        }

        var tool = JournalTool.Patient("--data", folder["n1"]);
        await tool.FailsAsync(2, "invalid offset '0'", "projections", "skip", "sales", "0");
        await tool.FailsAsync(1, "has events before offset 3", "projections", "skip", "sales", "3");

        Assert.Equal(
            ["The projection 'sales' has skipped the event at offset 2."],
            await tool.LinesAsync("projections", "skip", "sales", "2"));
        Assert.Matches("^sales\tt\tbehind\t1\t2\t", (await tool.LinesAsync("projections", "list"))[0]);
    }

    internal static byte[][] SkipTheFirstEvent()
    {
        byte[] name = [.. "sales"u8], tag = [.. "t"u8];
        ProjectionEffect[] effects =
        [
            new RecordSkip("a"u8.ToArray(), SequenceNr: 1, new SkipDetails(1, 0, "bad\n").Encode()),
            new AddToTotal("tea"u8.ToArray(), 2.50m),
            new RecordFailure("no database"u8.ToArray()),
        ];
        return
        [
            new RegisterProjection(name, tag, Workers: 1).Encode(),
            new ClaimSlices(name, Worker: 0, Token: 1, tag).Encode(),
            new StoreOffset(name, Worker: 0, Token: 1, Offset: 1, effects).Encode(),
        ];
    }
}
