using System.Text.Json;
using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Tool;

/// <summary>No id can break a line of the tool, reorder it, or command the terminal.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class PlainTextTests : IDisposable
{
    private const string Marks = "\r\e\u007f\u009b\u061c\u200e\u200f\u2028\u2029\u202a\u202e\u2066\u2069";
    private const string Id = $"größe\n{Marks}";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_verb_escapes_control_characters_and_JSON_keeps_their_value()
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await using var application = DiaryApplication.Start(
            DiaryApplication.At(_folder["n1"])
            + $"id = n1, members = [{{ id = n1, address = \"{address}\" }}]");
        var tool = JournalTool.Patient("--seed", address);
        await application.WriteAsync(Id, new Tagged(Id, [Id]), new Diary.Save(Id));

        var json = Assert.Single(await tool.LinesAsync("events", "--json"));
        Assert.Equal(Id, JsonElement.Parse(json).GetProperty("persistenceId").GetString());
        Assert.Contains("größe", json, StringComparison.Ordinal);

        string[][] verbs =
        [
            ["ids"], ["events"], ["events", Id], ["events", $"{Id}?"], ["snapshots", Id],
            ["projections", "totals", Id], ["erase", $"{Id}?"],
        ];
        foreach (var verb in verbs)
        {
            AssertOnePlainLine(await tool.RunAsync(verb));
            AssertOnePlainLine(await tool.RunAsync([.. verb, "--json"]));
        }

        // The refusal names the event that the file lacks.
        await tool.LinesAsync("export", _folder["before.jsonl"]);
        AssertOnePlainLine(await tool.RunAsync("erase", Id));
        await application.WriteAsync(Id, "another");
        AssertOnePlainLine(await tool.RunAsync("import", _folder["before.jsonl"]));
        AssertOnePlainLine(await tool.RunAsync("erase", Id, "--json"));
    }

    private static void AssertOnePlainLine((int Status, string Out, string Error) run)
    {
        var line = Assert.Single((run.Out + run.Error).Split('\n')[..^1]);
        Assert.DoesNotContain(line, Marks.Contains);
    }
}
