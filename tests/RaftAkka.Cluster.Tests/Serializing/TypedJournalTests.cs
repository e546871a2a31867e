using Akka.Actor;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Projections;
using static RaftAkka.Cluster.Tests.Serializing.ShopReleases;

namespace RaftAkka.Cluster.Tests.Serializing;

[Needs(Need.RealTime)]
public sealed class TypedJournalTests : IDisposable
{
    private static readonly Recipient Clerk = Recipient.Actor("clerk");

    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-typed-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Events_and_reminders_outlast_a_release_that_changes_their_class_and_its_rollback()
    {
        var placed = new First.Placed(30, ["gift"], First.Wrapping.Gift);
        var ordered = new Second.Ordered(30, ["gift"], Second.Wrapping.Gift, Quantity: 1);
        await using (var first = Start(typeof(First)))
        {
            await first.WriteAsync("order", "orders", placed);
            var reminders = RaftReminders.Get(first.System);
            reminders.Register(Clerk.Name, first.Open("clerk"));
            await reminders.ScheduleAsync(Clerk, "old", placed, TimeSpan.FromDays(1));
        }

        await using (var second = Start(typeof(Second)))
        {
            Assert.Equivalent(ordered, Assert.Single(await second.EventsAsync("order")), strict: true);
            Assert.Equivalent(ordered, await MessageAsync(second, "old"), strict: true);

            await second.WriteAsync("order", "orders", ordered);
            await second.WriteAsync("other", "orders", new Second.Shipped(), new Second.Paid(30));
        }

        await using var rolledBack = Start(typeof(First));
        Assert.Equivalent(new[] { placed, placed }, await rolledBack.EventsAsync("order"), strict: true);

        // This release lacks Shipped, which the projection has no use for.
        rolledBack.Projections.Start(
            "paid", ProjectingApplication.Copy, new() { Tag = "orders", EventTypes = [typeof(First.Paid)] });
        await rolledBack.Projections.WaitForEndAsync("paid", Patience.Limit);
        Assert.Equal([new First.Paid(30)], await rolledBack.EventsAsync("copy-other"));
    }

    private static async Task<object> MessageAsync(ProjectingApplication application, string key) =>
        (await RaftReminders.Get(application.System).FindAsync(Clerk, key))!.Message;

    private ProjectingApplication Start(Type release)
    {
        var config = ProjectingApplication.ConfigOf(ProjectingApplication.At(_directory), more: "");
        return new(ActorSystem.Create(
            "shop", Of(release).ToSetup().And(BootstrapSetup.Create().WithConfig(config))));
    }
}
