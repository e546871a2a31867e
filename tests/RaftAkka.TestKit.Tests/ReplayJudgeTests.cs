using RaftAkka.Client;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Users;

namespace RaftAkka.TestKit.Tests;

public sealed class ReplayJudgeTests
{
    [Fact]
    public void Concurrent_commands_take_effect_in_any_order() => Assert.Null(Judge(applied: 2, Add(1, 3, got: 2), Add(2, 4, got: 1)));

    [Fact]
    public void A_command_cannot_overtake_one_that_has_returned() =>
        Assert.NotNull(Judge(applied: 2, Add(1, 2, got: 2), Add(3, 4, got: 1)));

    [Theory, InlineData(0), InlineData(1)]
    public void A_query_during_a_command_sees_either_state(int got) => Assert.Null(Judge(applied: 1, Add(1, 4, got: 1), Read(2, 3, got)));

    [Fact]
    public void A_query_after_a_command_cannot_miss_it() => Assert.Equal(
        "bea called read and got 0, but at that time a machine that replays the log returns 1",
        Judge(applied: 1, Add(1, 2, got: 1), Read(3, 4, got: 0)));

    [Fact]
    public void A_query_cannot_see_a_later_command() => Assert.NotNull(Judge(applied: 1, Read(1, 2, got: 1), Add(3, 4, got: 1)));

    [Fact]
    public void A_query_cannot_see_less_than_an_earlier_one() =>
        Assert.NotNull(Judge(applied: 1, Add(1, 9, got: 1), Read(2, 3, got: 1), Read(4, 5, got: 0)));

    [Theory, InlineData(0, true), InlineData(1, true), InlineData(2, false)]
    public void A_stale_query_sees_any_state_that_existed(int got, bool isLegal) =>
        Assert.Equal(isLegal, Judge(applied: 1, Add(1, 2, got: 1), Read(3, 4, got, isStale: true)) is null);

    [Theory, InlineData(0, true), InlineData(1, true), InlineData(2, false)]
    public void A_command_with_an_unknown_outcome_is_applied_at_most_once(int applied, bool isLegal) =>
        Assert.Equal(isLegal, Judge(applied, Unanswered(1)) is null);

    [Fact]
    public void An_unknown_command_does_not_take_the_place_of_an_answered_one() =>
        Assert.Null(Judge(applied: 1, Unanswered(1), Add(2, 3, got: 1)));

    [Fact]
    public void An_answered_command_must_be_in_the_log() => Assert.NotNull(Judge(applied: 0, Add(1, 2, got: 1)));

    [Fact]
    public void A_refused_command_must_not_be_in_the_log() => Assert.NotNull(Judge(applied: 1, Unanswered(1, isRefused: true)));

    private static string? Judge(int applied, params RecordedCall[] calls) =>
        new ReplayJudge(new Tally(), calls).Replay(Enumerable.Repeat(new MachineStep(new() { Body = "add"u8.ToArray() }), applied));

    private static RecordedCall Unanswered(long called, bool isRefused = false) =>
        new("ann", ClientCallKind.Command, [.. "add"u8], called) { IsRefused = isRefused };

    private static RecordedCall Add(long called, long returned, int got) =>
        new("ann", ClientCallKind.Command, [.. "add"u8], called) { Returned = returned, Result = Tally.Text(got) };

    private static RecordedCall Read(long called, long returned, int got, bool isStale = false) =>
        new("bea", ClientCallKind.Query, [.. "read"u8], called) { Returned = returned, Result = Tally.Text(got), IsStale = isStale };
}
