using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>Real recipients whose mailbox is empty, while their reminders are not acknowledged.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReminderBrakeTests(ShardingSystem shared) : IClassFixture<ShardingSystem>
{
    private const int Limit = 5000, Batch = 500, Due = 7000;

    private readonly string _name = $"{Guid.NewGuid():N}";
    private readonly ConcurrentQueue<Reminder> _waiting = [];
    private readonly RaftReminders _reminders = RaftReminders.Get(shared.Sys);

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_recipient_gets_only_as_many_reminders_as_it_has_ended(bool isEntity)
    {
        var (to, actor) = isEntity ? StartEntity() : StartActor();
        await Task.WhenAll(Enumerable.Range(0, Due).Chunk(1000).Select(keys => _reminders.ApplyAsync(
            keys.Select(key => ReminderChange.Schedule(to, $"{key}", key, DateTimeOffset.UnixEpoch)))));
        await RequireSentAsync(to, Limit);

        actor.Tell(Take(Batch).ConvertAll(ReminderChange.Acknowledge));
        await RequireSentAsync(to, Limit + Batch);

        await _reminders.ApplyAsync(Take(Batch).Select((reminder, index) => index % 2 == 0
            ? ReminderChange.Cancel(to, reminder.Key)
            : ReminderChange.Schedule(to, reminder.Key, 0, TimeSpan.FromDays(1))));
        await RequireSentAsync(to, Limit + Batch + Batch);
    }

    // Without a brake, the next batch would follow within a tenth of a second, long before these lists end.
    private async Task RequireSentAsync(Recipient to, int count)
    {
        await Within.Eventually($"{Limit} wait", () => _waiting.Count >= Limit);
        for (var look = 0; look < 5; look++)
        {
            var unsent = await _reminders.ListAsync(to)
                .CountAsync(one => one.Attempts == 0 && one.Due == DateTimeOffset.UnixEpoch);
            Assert.Equal((Due - count, Limit), (unsent, _waiting.Count));
        }
    }

    private List<Reminder> Take(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => _waiting.TryDequeue(out var first) ? first : null!)];

    private (Recipient, IActorRef) StartActor()
    {
        var actor = shared.Sys.ActorOf(Props.Create<Hoarder>(_name, _waiting));
        _reminders.Register(_name, actor);
        return (Recipient.Actor(_name), actor);
    }

    private (Recipient, IActorRef) StartEntity()
    {
        var region = ClusterSharding.Get(shared.Sys).Start(
            _name, Props.Create<Hoarder>(_name, _waiting), ClusterShardingSettings.Create(shared.Sys),
            HashCodeMessageExtractor.Create(4, _ => "7"));
        return (Recipient.Entity(_name, "7"), region);
    }

    /// <summary>Takes each reminder out of its mailbox, and persists changes on request.</summary>
    private sealed class Hoarder : ReceivePersistentActor
    {
        public Hoarder(string id, ConcurrentQueue<Reminder> waiting)
        {
            PersistenceId = id;
            Command<Reminder>(waiting.Enqueue);
            Command<List<ReminderChange>>(changes => this.Persist("done", changes, _ => { }));
        }

        public override string PersistenceId { get; }
    }
}
