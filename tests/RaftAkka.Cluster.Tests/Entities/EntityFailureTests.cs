using Akka.Actor;
using Akka.Configuration;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Samples.Notes;
using RaftAkka.Client;
using RaftAkka.Cluster.Entities;
using RaftAkka.TestKit;
using static RaftAkka.Cluster.Entities.EntityFailure;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A failure without an answer would end as a timeout, whose message differs.</summary>
[Collection(nameof(Notepads))]
public sealed class EntityFailureTests(Notepads notepads)
{
    [Theory]
    [InlineData("large event", Rejected, "has stored nothing", "")]
    [InlineData("misspelt", Rejected, "notpads", "")]
    [InlineData("throw", Faulted, "FormatException: Broken. The command has stored no event", "")]
    [InlineData("unappliable", Faulted, "has stored no event", "")]
    [InlineData("then throw", Faulted, "may have stored events", "then throw")]
    [InlineData("then large", Faulted, "An earlier write of the command is stored", "then large")]
    [InlineData("persist", Faulted, "Call Store", "persist")]
    [InlineData("large answer", Faulted, "maximum-frame-size", "")]
    public async Task A_failed_command_is_answered_and_its_repetition_is_called_neither_safe_nor_useless(
        string note, EntityFailure expected, string fact, string stateAfterwards)
    {
        var failure = await FailAsync(notepads.NoteAsync(note, note), expected, fact);

        Assert.DoesNotContain("safe", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("does not help", failure.Message, StringComparison.Ordinal);
        Assert.Equal(stateAfterwards, await notepads.ReadAsync(note));
    }

    [Fact]
    public Task The_exception_of_an_async_handler_is_answered() =>
        FailAsync(notepads.AskAsync(new Notepad.ThrowLater("later")), Faulted, "Later.");

    [Fact]
    public Task A_command_without_a_handler_is_rejected() =>
        FailAsync(notepads.AskAsync(new Notepad.Request("plain")), Rejected, "no handler for a Request");

    [Fact]
    public void Akkas_own_messages_get_no_answer_but_a_command_in_a_namespace_below_Akka_does()
    {
        Assert.False(ExpectsReply(new Status.Failure(new FormatException())));
        Assert.False(ExpectsReply(RecoveryCompleted.Instance));
        Assert.True(ExpectsReply(new SampleCommand()));

        bool ExpectsReply(object message) =>
            CommandSender.Of(message, notepads.TestActor, notepads.Region)!.ExpectsReply;
    }

    [Fact]
    public Task A_command_without_an_entity_id_is_rejected() =>
        FailAsync(notepads.AskAsync("lost"), Rejected, "gives no entity id");

    [Fact]
    public Task A_command_that_is_too_large_for_another_node_is_rejected_on_one_node() =>
        FailAsync(notepads.NoteAsync("long", new string('x', 128_000)), Rejected, "maximum-frame-size");

    [Fact]
    public Task A_command_for_an_entity_whose_constructor_throws_is_answered() =>
        FailAsync(notepads.ReadAsync("unbuildable"), Faulted, "while it started");

    [Fact]
    public Task A_stop_during_a_write_leaves_the_outcome_unknown() =>
        FailAsync(notepads.NoteAsync("stopping", "stop"), OutcomeUnknown, "stopped during a write");

    [Fact, Needs(Need.RealTime)]
    public Task A_timeout_leaves_the_outcome_unknown() => FailAsync(
        notepads.CreateTestProbe().Ref.AskEntityAsync<string>("hello", TimeSpan.FromMilliseconds(1)),
        OutcomeUnknown, "may still take effect");

    [Fact]
    public async Task All_commands_that_wait_for_a_failing_recovery_are_answered()
    {
        await notepads.NoteAsync("poisoned", "poison");
        notepads.Passivate("poisoned");

        await Task.WhenAll(Enumerable.Range(0, 20).Select(
            _ => FailAsync(notepads.ReadAsync("poisoned"), Faulted, "cannot recover: Poisoned.")));
    }

    [Fact]
    public async Task A_command_that_waits_for_a_recovery_which_meets_an_erase_is_safe_to_repeat()
    {
        for (var number = 1; number <= 5; number++) await notepads.NoteAsync("overtaken", "old");
        notepads.Passivate("overtaken");

        await FailAsync(notepads.ReadAsync("overtaken"), Unavailable, "was erased");
    }

    [Fact]
    public async Task A_write_that_meets_another_writer_is_safe_to_repeat_and_so_is_the_command_behind_it()
    {
        var stale = notepads.Sys.ActorOf(Notepad.Create("twice"));
        await stale.AskEntityAsync<string>(new Notepad.Read("twice"), Patience.Limit);
        await notepads.NoteAsync("twice", "first");

        var write = stale.AskEntityAsync<string>(new Notepad.Note("twice", "second"), Patience.Limit);
        var behind = stale.AskEntityAsync<string>(new Notepad.Read("twice"), Patience.Limit);

        await FailAsync(write, Unavailable, "safe to repeat");
        await FailAsync(behind, Unavailable, "stopped before it got the command");
    }

    [Fact, Needs(Need.RealTime | Need.Sockets)]
    public async Task Failures_and_the_largest_message_reach_another_node()
    {
        var tcp = ConfigurationFactory.ParseString(
            """
            akka.remote.enabled-transports = ["akka.remote.dot-netty.tcp"]
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            """).WithFallback(EntityNode.Settings);
        using var home = ActorSystem.Create("home", tcp.WithFallback(JournalTestKit.Config()));
        using var other = ActorSystem.Create("other", tcp);
        var path = TestRegion.Start(home, Notepad.Region, Notepad.Create, Notepad.Extractor).Path
            .ToStringWithAddress(((ExtendedActorSystem)home).Provider.DefaultAddress);
        var region = await other.ActorSelection(path).ResolveOne(Patience.Limit);

        await FailAsync(NoteAsync("large event"), Rejected, "has stored nothing");
        await FailAsync(NoteAsync("large answer"), Faulted, "maximum-frame-size");
        Assert.Equal(126_800, (await NoteAsync(new string('x', 126_800))).Length);
        await other.Terminate();
        await home.Terminate();

        Task<string> NoteAsync(string text) =>
            region.AskEntityAsync<string>(new Notepad.Note("remote", text), Patience.Limit);
    }

    [Fact]
    public void Only_a_write_that_is_known_to_be_absent_is_safe_to_repeat()
    {
        var failures = new FailureAnswers("id");
        var notApplied = new CommandNotAppliedException("No majority.");

        Assert.Equal(Unavailable, failures.OfFailedWrite(notApplied, hasStored: false).Failure);
        Assert.Equal(OutcomeUnknown, failures.OfFailedWrite(notApplied, hasStored: true).Failure);
        Assert.Equal(OutcomeUnknown, failures.OfFailedWrite(new OutcomeUnknownException(""), false).Failure);
        Assert.Equal(OutcomeUnknown, failures.OfFailedWrite(new TimeoutException(), false).Failure);
        Assert.Equal(Faulted, failures.OfFailedWrite(new NotPermittedException(""), false).Failure);
    }

    [Fact]
    public void A_write_that_a_full_disk_refuses_is_safe_to_repeat()
    {
        var refusal = new CommandNotAppliedException("No room.") { Kind = FailureKind.DiskReserved };

        Assert.Equal(Unavailable, new FailureAnswers("id").OfFailedWrite(refusal, hasStored: false).Failure);
    }

    [Fact]
    public void Only_a_recovery_that_has_met_an_outage_is_safe_to_repeat()
    {
        var failures = new FailureAnswers("id");

        Assert.Equal(Unavailable, failures.OfRecovery(new QueryFailedException("No leader.")).Failure);
        Assert.Equal(Unavailable, failures.OfRecovery(new RecoveryTimedOutException()).Failure);
        Assert.Equal(Unavailable, failures.OfRecovery(new OpenCircuitException()).Failure);
        Assert.Equal(Faulted, failures.OfRecovery(new NotPermittedException("")).Failure);
        Assert.Equal(Faulted, failures.OfRecovery(new InvalidCastException()).Failure);
    }

    private static async Task<EntityException> FailAsync(Task asked, EntityFailure expected, string fact)
    {
        var failure = await Assert.ThrowsAsync<EntityException>(() => asked);
        Assert.Contains(fact, failure.Message, StringComparison.Ordinal);
        Assert.Equal(expected, failure.Failure);
        return failure;
    }
}
