using System.Threading.Channels;
using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A probe plays the entity, and the test ends each pause.</summary>
public sealed class RepeatedRequestTests : TimerlessTestKit
{
    private static readonly CommandWithId Command = new("key", "add");
    private static readonly FailureAnswers Failures = new("id");

    private readonly Channel<Pause> _pauses = Channel.CreateUnbounded<Pause>();
    private TaskCompletionSource _removal = new();

    [Fact]
    public async Task Each_failure_that_can_pass_is_followed_by_a_longer_pause()
    {
        var asked = AskAsync();

        var first = await FailAndPauseAsync(Failures.OfStop());
        var second = await FailAndPauseAsync(Failures.OfStopDuringWrite());
        var third = await FailAndPauseAsync(Failures.OfStop());
        await ReplyAsync(Command, 1);

        Assert.Equal(1, await asked);
        Assert.True(first < second && second < third);
    }

    [Fact]
    public async Task A_silent_entity_gets_a_repetition_only_after_a_removal()
    {
        var asked = AskAsync();
        await ExpectMsgAsync(Command);
        Assert.Equal(0, _pauses.Reader.Count);

        Interlocked.Exchange(ref _removal, new()).SetResult();
        await ReplyAsync(Command, new CommandIsStored());
        await ReplyAsync(new RepeatedCommand("add"), 1);

        Assert.Equal(1, await asked);
    }

    // Between the two, a late write or another caller may have stored the id.
    [Theory, InlineData(false), InlineData(true)]
    public async Task Of_two_attempts_that_both_arrive_the_last_gives_the_answer(bool findsIdStored)
    {
        var asked = AskAsync();
        await ExpectMsgAsync(Command);
        var firstSender = LastSender;
        Interlocked.Exchange(ref _removal, new()).SetResult();
        await ExpectMsgAsync(Command);

        firstSender.Tell("no", TestActor);
        LastSender.Tell(findsIdStored ? new CommandIsStored() : "yes", TestActor);
        if (findsIdStored) await ReplyAsync(new RepeatedCommand("add"), "yes");

        Assert.Equal("yes", await asked);
    }

    [Fact]
    public async Task An_attempt_that_was_lost_does_not_lengthen_the_pauses_after_failures()
    {
        var asked = AskAsync();
        await ExpectMsgAsync(Command);
        Interlocked.Exchange(ref _removal, new()).SetResult();
        var silence = await _pauses.Reader.ReadAsync();

        Assert.True(await FailAndPauseAsync(Failures.OfStop()) < silence.Length);
        Assert.True(await FailAndPauseAsync(Failures.OfStop()) < silence.Length);
        await ReplyAsync(Command, 1);

        Assert.Equal(1, await asked);
    }

    [Fact]
    public async Task After_an_attempt_that_stored_nothing_a_rejection_is_certain()
    {
        var asked = AskAsync();

        await FailAndPauseAsync(Failures.OfStop());
        await ReplyAsync(Command, new Status.Failure(Failures.OfUnhandled("add")));

        var failure = await Assert.ThrowsAsync<EntityException>(() => asked);
        Assert.Equal(EntityFailure.Rejected, failure.Failure);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task After_an_unknown_outcome_no_failure_says_that_nothing_is_stored(bool isSilent)
    {
        var asked = AskAsync();
        if (isSilent)
        {
            await ExpectMsgAsync(Command);
            Interlocked.Exchange(ref _removal, new()).SetResult();
        }
        else
        {
            await FailAndPauseAsync(Failures.OfStopDuringWrite());
        }

        await ReplyAsync(Command, new Status.Failure(Failures.OfUnhandled("add")));

        var failure = await Assert.ThrowsAsync<EntityException>(() => asked);
        Assert.Equal(EntityFailure.OutcomeUnknown, failure.Failure);
        Assert.Contains("has no handler", failure.Message);
        Assert.DoesNotContain("stored", failure.Message);
    }

    [Fact, Needs(Need.RealTime)]
    public async Task A_timeout_names_the_id()
    {
        var failure = await Assert.ThrowsAsync<EntityException>(
            () => TestActor.AskEntityAsync<int>("add", new("key"), TimeSpan.FromMilliseconds(1)));

        Assert.Equal(EntityFailure.OutcomeUnknown, failure.Failure);
        Assert.Contains("with the id \"key\".", failure.Message);
    }

    [Fact]
    public async Task A_request_ends_with_its_node()
    {
        var asked = TestActor.AskEntityAsync<int>("add", new("key"), Patience.Limit);

        await Sys.Terminate();

        var failure = await Assert.ThrowsAsync<EntityException>(() => asked);
        Assert.Contains("This node has stopped", failure.Message);
    }

    [Fact]
    public async Task Answers_share_the_next_read_but_never_one_that_has_begun()
    {
        var turns = new Turns();
        var journal = new TaskCompletionSource<Confirmation>();
        var reads = new List<string>();
        var confirmations = new AnswerConfirmations(Read, read => turns.RunAsync("id", read));

        var all = Task.WhenAll(new[] { "a", "b", null, "c" }.Select(confirmations.ConfirmAsync));
        journal.SetResult(new Confirmation(IsCurrent: true, new HashSet<string>()));
        await all;

        Assert.Equal(["a", "bc"], reads);

        Task<Confirmation> Read(IReadOnlyList<string> ids)
        {
            reads.Add(string.Concat(ids));
            return journal.Task;
        }
    }

    private Task<object> AskAsync()
    {
        var request = new EntityRequest(EntityValues.Of(Sys), TestActor, "add");
        return new RepeatedRequest(request, new EntityCommandId("key"), () => _removal.Task, PauseAsync)
            .RunAsync(Patience.Limit, CancellationToken.None);
    }

    private Task PauseAsync(TimeSpan length, CancellationToken token)
    {
        var pause = new Pause(length, new TaskCompletionSource());
        _pauses.Writer.TryWrite(pause);
        return pause.End.Task.WaitAsync(token);
    }

    private async Task ReplyAsync(EntityMessage expected, object reply)
    {
        await ExpectMsgAsync(expected);
        LastSender.Tell(reply, TestActor);
    }

    private async Task<TimeSpan> FailAndPauseAsync(EntityException failure)
    {
        await ReplyAsync(Command, new Status.Failure(failure));
        var pause = await _pauses.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit);
        pause.End.SetResult();
        return pause.Length;
    }

    private sealed record Pause(TimeSpan Length, TaskCompletionSource End);
}
