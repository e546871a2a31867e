using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

public sealed class ServerClocksTests
{
    private static readonly ServerId Ann = new("ann"), Bea = new("bea");

    private readonly ServerClocks _clocks = new(began: TimeSpan.Zero);

    [Theory, InlineData(60, "60 s ahead of"), InlineData(-60, "60 s behind")]
    public void A_clock_that_differs_from_the_leaders_is_named(int seconds, string difference)
    {
        Answers(Ann, clock: 0, after: 0);
        Answers(Bea, clock: seconds, after: 0);

        Assert.Contains(difference, _clocks.NoteOn(Bea, leader: Ann), StringComparison.Ordinal);
        Assert.Null(_clocks.NoteOn(Ann, leader: Ann));
    }

    [Theory, InlineData(0), InlineData(30)]
    public void A_late_answer_proves_no_wrong_clock_whenever_it_was_sent(int sent)
    {
        Answers(Ann, clock: 0, after: 0);
        Answers(Bea, clock: sent, after: 30);

        Assert.Null(_clocks.NoteOn(Bea, leader: Ann));
    }

    private void Answers(ServerId server, int clock, int after) => _clocks.Add(
        new ServerStatus(server, ServerRole.Follower, ClusterView.Empty, default, default, default)
        {
            Clock = DateTimeOffset.UnixEpoch.AddYears(60).AddSeconds(clock),
        },
        TimeSpan.FromSeconds(after));
}
