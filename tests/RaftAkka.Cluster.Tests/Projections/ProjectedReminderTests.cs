using Akka.Persistence.Query;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>Reminders stored with an offset. The servers know all recipients but "nobody".</summary>
public sealed class ProjectedReminderTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly ProjectionOptions Skipping =
        new() { OnFailure = ProjectionFailure.Skip, Attempts = 1 };

    private long _pendingMax = long.MaxValue;

    [Fact]
    public void A_unit_test_sees_the_changes_and_sets_the_part()
    {
        var context = new ProjectionContext { Part = 2 };

        context.ChangeReminder(ReminderChange.Schedule(Recipient.Entity("order", "a/b"), "k", "due", Day));

        var change = Assert.Single(context.ReminderChanges);
        Assert.Equal(Recipient.Entity("order", "a/b"), change.Recipient);
        Assert.Equal(("k", "due", Day, 2), (change.Key, change.Message, change.Delay, context.Part));
    }

    [Fact]
    public void A_refusal_is_a_failure_of_its_event_alone() => Tell(async story =>
    {
        await story.WriteAsync("a", "r", "r", "nobody", "r");

        await StartAsync(story, Remind);

        Assert.Matches("^event 3 of \"a\".*Unknown recipient", await story.FailureAsync());
        Assert.Equal((2, 2), (await story.CountAsync(), await CountRemindersAsync(story)));
        Assert.Equal(3, story.Steps.Count(step => step.EndsWith("gets r", StringComparison.Ordinal)));
    });

    [Fact]
    public void With_many_refusals_a_handler_gets_each_event_at_most_twice() => Tell(async story =>
    {
        _pendingMax = 3;
        await story.WriteAsync("a", [.. Enumerable.Repeat("r", 20)]);

        await StartAsync(story, Remind, Skipping);
        await story.PassAsync(3);

        var skipped = await story.Client.GetSkippedAsync("p").ToListAsync();
        Assert.Equal(Enumerable.Range(4, 17), skipped.Select(one => (int)one.SequenceNr));
        Assert.All(skipped, one => Assert.Contains("Too many reminders", one.Error));
        Assert.InRange(story.Steps.Count(step => step.Contains("gets")), 20, 40);
    });

    [Fact]
    public void A_refusal_before_a_hanging_event_is_not_hidden_by_it() => Tell(async story =>
    {
        await story.WriteAsync("a", "r", "nobody", "hangs");

        await StartAsync(
            story,
            (e, context) =>
                e.Event is "hangs" ? story.PassAsync(1000, context.CancellationToken) : Remind(e, context),
            Skipping with { MaxLag = TimeSpan.FromSeconds(1) });
        await story.PassAsync(3);

        Assert.Equal(2, Assert.Single(await story.Client.GetSkippedAsync("p").ToListAsync()).Offset);
        Assert.Contains("handling event 3", await story.FailureAsync());
        Assert.Equal(1, await story.CountAsync());
    });

    [Fact]
    public void A_batch_with_more_edits_than_a_command_takes_is_complete() => Tell(async story =>
    {
        await story.WriteAsync("a", 999, 2, 1000);

        await StartAsync(story, (envelope, context) =>
        {
            for (var key = 0; key < (int)envelope.Event; key++)
                context.ChangeReminder(
                    ReminderChange.Schedule(Recipient.Actor("r"), $"{envelope.Event} {key}", 1, Day));
            return Task.CompletedTask;
        });

        Assert.Equal(2001, await CountRemindersAsync(story));
    });

    [Fact]
    public void Beside_an_older_server_it_waits_visibly_and_skips_nothing() => Tell(async story =>
    {
        var servers = new OlderServer(story.User.Client);
        await story.WriteAsync("a", "r");
        await StartAsync(story, Remind, Skipping, servers);

        Assert.Matches("waits to store .*event 1 of \"a\".*Upgrade", await story.FailureAsync());

        servers.IsUpgraded = true;
        await story.PassAsync(2);
        Assert.Equal(["1 gets r"], story.Steps);
        Assert.Equal((1, 0), (await CountRemindersAsync(story), (await story.StatusAsync()).Failures.Count));
    });

    [Fact]
    public void Without_its_feature_level_a_message_waits_visibly_and_is_not_skipped() => Tell(async story =>
    {
        var servers = new OlderServer(story.User.Client);
        await story.WriteAsync("a", "r");
        var plan = story.PlanOf(
            (_, context) =>
            {
                context.Send<Aggregate<int>>("ann", 1);
                return Task.CompletedTask;
            },
            Skipping, servers);
        await story.StartAsync(plan with { EncodeReminder = Encode, Aggregates = new AnyAggregate() });

        Assert.Matches("waits to store .*event 1 of \"a\".*Upgrade", await story.FailureAsync());

        servers.IsUpgraded = true;
        await story.PassAsync(2);
        Assert.Equal(["1 gets r"], story.Steps);
        Assert.Equal((1, 0), (await CountRemindersAsync(story), (await story.StatusAsync()).Failures.Count));
    });

    private static Task Remind(EventEnvelope envelope, ProjectionContext context)
    {
        var recipient = Recipient.Actor((string)envelope.Event);
        context.ChangeReminder(ReminderChange.Schedule(recipient, $"{envelope.SequenceNr}", 1, Day));
        return Task.CompletedTask;
    }

    private static ValueTask<int> CountRemindersAsync(ProjectionStory story) =>
        story.Client.Journal.ListRemindersAsync([], long.MaxValue, default).CountAsync();

    private Task StartAsync(
        ProjectionStory story, Func<EventEnvelope, ProjectionContext, Task> handle,
        ProjectionOptions? options = null, IRaftClient? servers = null) =>
        story.StartAsync(story.PlanOf(handle, options, servers) with { EncodeReminder = Encode });

    private byte[] Encode(ReminderChange change) => ReminderEdit.Encode([new ReminderEdit(
        change.Recipient.Name == "nobody" ? ReminderAction.Schedule : ReminderAction.ScheduleKnown,
        change.Target with { Message = [1, 0] }, Limit: _pendingMax)]);

    private void Tell(Func<ProjectionStory, Task> story) => ProjectionStory.Run(system, story);

    private sealed class AnyAggregate : IAggregateRecipients
    {
        public bool Includes(Recipient recipient) => true;

        public (Recipient, Pace?)? RecipientOf(Type aggregate, string id, object message) =>
            (Recipient.Entity("any", id), null);
    }

    private sealed class OlderServer(IRaftClient servers) : IRaftClient
    {
        public bool IsUpgraded { get; set; }

        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            !IsUpgraded && RequestDecoder.Decode(command) is StoreOffset store
            && ContentLevels.OfEffects(store.Effects) > 1
                ? throw new CommandNotAppliedException("Upgrade n2.")
                : servers.ExecuteAsync(command, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            servers.QueryAsync(query, consistency, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
            CancellationToken cancellationToken = default) =>
            servers.LongPollAsync(query, consistency, cancellationToken);
    }
}
