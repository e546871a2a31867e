using System.Runtime.Serialization;
using System.Text.Json;
using Akka.Persistence;
using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>The switch of the journal's read-back check.</summary>
public sealed class ReadBackSettingTests : IDisposable
{
    private const string Switch = "set ReadBack to false";

    private static readonly Notice WithElement = new(JsonSerializer.SerializeToElement(new { channel = 1 }));

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("code: ReadBack=false", false), InlineData("environment: ReadBack=off", false)]
    [InlineData("json: ReadBack=false", false), InlineData("arguments: ReadBack=false", false)]
    [InlineData("hocon: read-back = off", false), InlineData("journal: read-back = off", false)]
    [InlineData("prepended: read-back = off", false), InlineData("file: read-back = off", false)]
    [InlineData("file: snapshots.keep = 3", true)]
    [InlineData("code: ReadBack=true | config: ReadBack=false", true)]
    [InlineData("config: ReadBack=true | hocon: read-back = off", true)]
    [InlineData("hocon: read-back = on | file: read-back = off", true)]
    [InlineData("journal: read-back = on | config: ReadBack=false", true)]
    [Needs(Need.Machine)]
    public void The_strongest_source_sets_it_in_each_way_of_hosting_a_journal(string inputs, bool isOn)
    {
        var ways = HostingWays.All.Where(way => way.Takes(new(inputs, _folder.Path))
            && way.Name.Split(' ').Intersect(["journal", "cluster"]).Any()).ToList();

        Assert.NotEmpty(ways);
        Assert.All(ways, way =>
        {
            var plan = way.Plan(new($"{way.Least} | {inputs}", _folder.Path));
            Assert.Null(plan.Refusal);
            Assert.Equal(
                isOn, !plan.All.Exists(fact => fact is { Name: "ReadsBack", Part: not "leases client" }));
        });
    }

    [Fact]
    [Needs(Need.Machine)]
    public void A_server_of_the_tool_can_share_a_file_that_has_it()
    {
        var tool = HostingWays.All.Single(way => way.Name == "raftakka-journal");

        Assert.Null(tool.Plan(new($"{tool.Least} | file: read-back = off", _folder.Path)).Refusal);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Each_refusal_that_it_can_lift_names_it()
    {
        await using var node = await StartAsync();
        var diaries = new DiaryApplication(node.System);
        var unreadable = new Labelled(["gift"]);

        object[] refusals =
        [
            await diaries.WriteAsync("a", WithElement),
            await diaries.WriteAsync("b", unreadable),
            ((SaveSnapshotFailure)await diaries.WriteAsync("c", new Diary.Save(WithElement))).Cause,
            await Assert.ThrowsAsync<SerializationException>(() => RemindAsync(node, WithElement)),
        ];
        var always = await Assert.ThrowsAsync<SerializationException>(() => RemindAsync(node, unreadable));

        Assert.All(refusals, refusal => Assert.Contains(
            Switch, Assert.IsType<SerializationException>(refusal).Message, StringComparison.Ordinal));
        Assert.DoesNotContain(Switch, always.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_section_of_a_cluster_lets_events_snapshots_and_reminders_pass()
    {
        await using var node = await StartAsync("--RaftCluster:ReadBack=false");
        var diaries = new DiaryApplication(node.System);

        Assert.Equal(1L, await diaries.WriteAsync("a", WithElement));
        Assert.IsType<SaveSnapshotSuccess>(await diaries.WriteAsync("b", new Diary.Save(WithElement)));
        Assert.True(await RemindAsync(node, WithElement));
    }

    private static Task<bool> RemindAsync(HostedNode node, object message)
    {
        var (reminders, desk) = (RaftReminders.Get(node.System), Recipient.Actor("desk"));
        reminders.Register(desk.Name, node.System.ActorOf(Echo.Props));
        return reminders.ScheduleUnlessExistsAsync(desk, "key", message, TimeSpan.FromDays(1));
    }

    private Task<HostedNode> StartAsync(params string[] arguments)
    {
        var root = new ConfigurationBuilder()
            .AddCommandLine([$"--RaftCluster:DataDirectory={_folder["data"]}", .. arguments]).Build();
        return HostedNode.StartAsync(akka => akka.WithRaftCluster(root, "RaftCluster"));
    }

    private sealed record Notice(JsonElement Extra);

    private sealed record Labelled(IReadOnlyList<string> Labels);
}
