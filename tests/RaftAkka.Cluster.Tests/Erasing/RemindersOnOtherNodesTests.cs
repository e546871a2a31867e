using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Lifetime;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Erasing;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class RemindersOnOtherNodesTests
{
    [Fact]
    public async Task A_copy_without_the_region_learns_the_id_of_an_entity_on_another_copy()
    {
        await using var copies = new Copies();
        var owner = (await copies.StartAsync(0, AddUsers)).Services.GetRequiredService<ActorSystem>();

        // An entity has only 10 s to tell its id, so the start of its shard must not count.
        await ActorRegistry.For(owner).Get<WordBook>()
            .Ask<string>(new ShardingEnvelope("carl", new WordBook.Read()), Patience.Limit);
        var eraser = (await copies.StartAsync(1)).Services.GetRequiredService<ActorSystem>();
        await Within.Eventually(
            "it knows both copies", () => Akka.Cluster.Cluster.Get(eraser).State.Members.Count == 2);
        var reminders = RaftReminders.Get(owner);

        foreach (var (name, isKept) in ((string, bool)[])[("ann", false), ("bob", true)])
        {
            var (id, entity) = ($"user-{name}", Recipient.Entity("users", name));
            await owner.ActorOf(WordBook.Props(id)).Ask<string>(new WordBook.Write("old"), Patience.Limit);
            await reminders.ScheduleAsync(entity, "refund", "pay", TimeSpan.FromDays(14));

            Assert.True(await RaftPersistence.Get(eraser).EraseAsync(id));

            Assert.Equal(isKept, await reminders.FindAsync(entity, "refund") is not null);
        }
    }

    private static void AddUsers(AkkaConfigurationBuilder akka) => akka.WithShardRegion<WordBook>(
        "users", id => WordBook.Props(id == "ann" ? "user-ann" : $"account-{id}"), WordBook.Extractor,
        new ShardOptions());
}
