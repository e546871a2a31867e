using System.Text;
using System.Text.Json.Nodes;
using RaftAkka.Persistence.Server;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

/// <summary>The member verbs of raftakka-journal, when an application's two groups differ or fail.</summary>
public sealed class GroupMembersTests
{
    private FakeCluster Journal { get; } = new();

    private FakeCluster Leases { get; } = new();

    // A member is ID@PORT, and a removed server is -ID.
    [Theory]
    [InlineData("n1@1 n2@2", "n1@1 n2@2", "n2", "n2", "n2")]
    [InlineData("n1@1 n2.gen2@2 -n2", "n1@1 n2@2", "n2.gen2", "n2.gen2", "n2")]
    [InlineData("n1@1 n2.gen2@2 -n2", "n1@1 n2@2", "n2", "n2.gen2", "n2")]
    [InlineData("n1@1 n2@2", "a@1 b@2", "n2", "n2", "b")]
    [InlineData("n1@1 n2@2", "a@1 b@2", "b", "n2", "b")]
    [InlineData("n1@1 -n2", "n1@1 n2@2", "n2", "n2", "n2")]
    [InlineData("n1@1 -n2 -n2.gen2", "n1@1 n2@2", "n2.gen2", "n2.gen2", "n2")]
    [InlineData("n1@1 n2@2", "a@1 -b", "n2", "n2", "")]
    [InlineData("n1@1 n2@2 n2.gen2@3", "n1@1 n2@2", "n2.gen2", "n2.gen2", "")]
    public async Task A_removal_finds_the_server_in_each_group(
        string journal, string leases, string id, string ofJournal, string ofLeases)
    {
        Have(journal, leases);

        var called = await RunAsync("member", "remove", id);

        Assert.True(called.Status == 0, called.Error);
        Assert.Equal((ofJournal, ofLeases), (Changed(Journal), Changed(Leases)));
        Assert.Contains($"the data directory of {id}", called.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("n1@1 -n2", "a@1 b@2", "Only group leases has a member at 127.0.0.1:2: b.")]
    [InlineData("n1@1 n2@2", "n2@1 n1@2", "but another server in group leases")]
    public async Task A_removal_never_guesses_the_server(string journal, string leases, string reason)
    {
        Have(journal, leases);

        var called = await RunAsync("member", "remove", "n2");

        Assert.Equal((1, "", ""), (called.Status, Changed(Journal), Changed(Leases)));
        Assert.Contains(reason, called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_group_that_knows_the_id_changes_last_so_that_a_repetition_finds_the_server()
    {
        Have("n1@1 n2@2", "a@1 b@2");
        Journal.ChangeFailure = new OutcomeUnknownException("No leader answered.");
        var first = await RunAsync("member", "update", "n2", "127.0.0.1:9", "--json");

        Assert.Equal(3, first.Status);
        Assert.Contains(
            "succeeded in only one group.\ngroup raft: No leader answered.\ngroup leases: done.\nRepeat",
            first.Error, StringComparison.Ordinal);
        var json = JsonNode.Parse(first.Out)!;
        Assert.Equal(("raft", "leases"), ($"{json["failedGroup"]}", $"{json["groups"]![0]!["group"]}"));

        Have("n1@1 n2@2", "a@1 b@9");
        Journal.ChangeFailure = null;
        var again = await RunAsync("member", "update", "n2", "127.0.0.1:9");

        Assert.Equal((0, "n2", "b b"), (again.Status, Changed(Journal), Changed(Leases)));
    }

    [Fact]
    public async Task A_refusal_in_the_first_group_keeps_the_groups_equal()
    {
        Have("n1@1 -n2", "n1@1");
        Journal.ChangeFailure = new MembersNotChangedException(MembershipRefusal.IdUsedBefore, "Used.");

        var called = await RunAsync("member", "add", "n2", "127.0.0.1:2");

        Assert.Equal((1, ""), (called.Status, Changed(Leases)));
        Assert.Contains(
            "group raft: Used.\ngroup leases: not tried.", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_leader_in_one_group_nothing_changes_and_the_other_is_listed()
    {
        Have("n1@1 n2@2", "n1@1 n2@2");
        Leases.Failure = ToolException.Unknown("No leader answered.");

        var removal = await RunAsync("member", "remove", "n2");
        var list = await RunAsync("member", "list");

        Assert.Equal((3, 3, ""), (removal.Status, list.Status, Changed(Journal)));
        Assert.Contains("that answers, add --group raft.", removal.Error, StringComparison.Ordinal);
        Assert.StartsWith("group raft of cluster demo\nleader n1", list.Out, StringComparison.Ordinal);
        Assert.Contains("group leases: No leader answered.", list.Error, StringComparison.Ordinal);
    }

    private static string Changed(FakeCluster group) =>
        string.Join(' ', group.ChangesAsked.Select(change => change.Id));

    private static void Have(FakeCluster group, string servers)
    {
        var words = servers.Split(' ').ToLookup(word => word[0] == '-');
        List<ClusterMember> members =
        [
            .. words[false].Select(word => word.Split('@')).Select(
                parts => new ClusterMember(new(parts[0]), $"127.0.0.1:{parts[1]}", MemberRole.Voter, 0)),
        ];
        group.Members.Clear();
        group.Members.Enqueue(new ClusterMembers(members[0].Server, new LogIndex(7), IsSettled: true, members)
        {
            Removed = [.. words[true].Select(word => new ServerId(word[1..]))],
        });
    }

    private void Have(string journal, string leases)
    {
        Have(Journal, journal);
        Have(Leases, leases);
    }

    private async Task<Called> RunAsync(params string[] arguments)
    {
        using MemoryStream output = new(), error = new();
        var console = new ToolConsole(Stream.Null, output, error);
        ServerGroup[] groups = [new(new("raft"), Journal), new(new("leases"), Leases)];
        var program = JournalProgram.Make(
            console, (_, isJson, verb, _) => verb(new GroupMembers(groups, journal: null, isJson, console)),
            CancellationToken.None);
        var status = await program.RunAsync([.. arguments, "--seed", "127.0.0.1:1"]);
        return new Called(status, output.ToArray(), Encoding.UTF8.GetString(error.ToArray()));
    }
}
