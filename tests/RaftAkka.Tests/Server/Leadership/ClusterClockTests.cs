using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Leadership;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class ClusterClockTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);   // So a tick is due every second.

    private readonly ClusterClock _clock = new(Timeout, TimeSpan.FromMilliseconds(500), TimeSpan.FromHours(9));
    private TimeSpan _now = TimeSpan.FromHours(9);

    [Fact]
    public void A_tick_is_due_after_a_quarter_of_the_timeout_and_adds_the_elapsed_time()
    {
        Beats(9);
        Assert.Null(_clock.TakeDue(Sessions(time: 70)));

        Beats(1);

        var tick = Taken(Sessions(time: 70));
        Assert.Equal((TimeSpan.FromMilliseconds(71_000), Timeout), (tick.Time, tick.SessionTimeout));
        Assert.Null(_clock.TakeDue(Sessions(time: 71)));
    }

    [Fact]
    public void The_time_while_a_tick_is_in_flight_counts_for_the_next_one()
    {
        Beats(10);
        Taken(Sessions(time: 70));

        Beats(30);
        Assert.Null(_clock.TakeDue(Sessions(time: 70)));   // One at a time.

        Assert.Equal(TimeSpan.FromSeconds(74), Taken(Sessions(time: 71)).Time);
    }

    [Fact]
    public void Fractions_of_a_millisecond_do_not_delay_the_next_tick()
    {
        _now += TimeSpan.FromTicks(7);
        Beats(10);

        Assert.Equal(TimeSpan.FromSeconds(71), Taken(Sessions(time: 70)).Time);
        Beats(10);
        Taken(Sessions(time: 71));
    }

    [Fact]
    public void A_renewal_is_in_the_next_tick_only()
    {
        _clock.Renew(new LogIndex(7));
        _clock.Renew(new LogIndex(3));
        _clock.Renew(new LogIndex(7));
        Beats(10);

        Assert.Equal([new(3), new(7)], Taken(Sessions(time: 0)).Renewed);
        Beats(10);
        Assert.Empty(Taken(Sessions(time: 1)).Renewed);
    }

    [Fact]
    public void Renewals_are_limited_to_the_size_of_a_tick()
    {
        Renews(SessionTable.SessionsMax + 5);
        Beats(10);

        Assert.Equal(SessionTable.SessionsMax, Taken(Sessions(time: 0)).Renewed.Count);
    }

    [Fact]
    public void Without_sessions_there_are_no_ticks_and_the_first_session_gets_a_whole_interval()
    {
        Beats(100);
        Assert.Null(_clock.TakeDue(new SessionsNow(0, default)));

        Beats(9);
        Assert.Null(_clock.TakeDue(Sessions(time: 0)));
        Beats(1);
        Assert.Equal(TimeSpan.FromSeconds(1), Taken(Sessions(time: 0)).Time);
    }

    [Fact]
    public void A_state_machine_gets_the_tick_that_it_needs_also_without_sessions()
    {
        var applied = new SessionsNow(0, TimeSpan.FromSeconds(70), NextTick: TimeSpan.FromMilliseconds(250));
        Beats(100);
        Assert.Null(_clock.TakeDue(new SessionsNow(0, default)));
        Beats(2);
        Assert.Null(_clock.TakeDue(applied));

        Beats(1);
        Assert.Equal(TimeSpan.FromMilliseconds(70_300), Taken(applied).Time);
    }

    [Theory, InlineData(1), InlineData(7), InlineData(95), InlineData(5999)]
    public void A_term_of_any_length_loses_at_most_a_twentieth_and_a_second_of_a_distant_deadline(int beats)
    {
        var (clock, logged) = (new ClusterClock(TimeSpan.FromHours(1), TimeSpan.FromMilliseconds(500), _now), TimeSpan.Zero);
        for (var beat = 0; beat < beats; beat++)
        {
            clock.Beat(_now += TimeSpan.FromMilliseconds(100));
            var due = clock.TakeDue(new SessionsNow(0, logged, NextTick: TimeSpan.FromDays(18)));
            if (ClockTick.TryDecode(due, out var tick)) logged = tick.Time;
        }

        Assert.InRange((beats * 100) - logged.TotalMilliseconds, 0, Math.Min(beats * 100 / 20, 1000));
    }

    [Fact]
    public void The_time_of_a_paused_leader_does_not_count()
    {
        Beats(9);
        _now += TimeSpan.FromDays(3);
        _clock.Beat(_now);

        Assert.Equal(TimeSpan.FromMilliseconds(1400), Taken(Sessions(time: 0)).Time);
    }

    // All clients of a host, or behind one NAT, count as one owner: a greedy one must not evict the others' sessions.
    [Fact]
    public void A_living_session_outlasts_many_new_ones_of_its_owner()
    {
        var (table, clock) = (new SessionTable(), new ClusterClock(TimeSpan.FromHours(1), TimeSpan.FromMilliseconds(500), _now));
        var living = table.Register(new LogIndex(1), owner: "10.0.0.1");
        for (var beat = 1; beat <= 3000; beat++)
        {
            for (var opened = 0; opened < 10; opened++) table.Register(new LogIndex((beat * 10) + opened), owner: "10.0.0.1");
            if (beat % 50 == 0) clock.Renew(new LogIndex(living.Value));   // Every five seconds, as clients do.

            clock.Beat(_now += TimeSpan.FromMilliseconds(100));
            if (clock.TakeDue(new SessionsNow(table.Count, table.Time)) is { } bytes && ClockTick.TryDecode(bytes, out var tick))
                table.Tick(tick);
        }

        Assert.Equal(SessionTable.SessionsMax, table.Count);
        Assert.True(table.Contains(living));
    }

    [Fact]
    public void The_fraction_of_a_millisecond_that_a_tick_leaves_out_counts_in_the_next_one()
    {
        _clock.Beat(_now += TimeSpan.FromMilliseconds(50.5));
        var first = Taken(new SessionsNow(0, TimeSpan.Zero, NextTick: TimeSpan.Zero));

        _clock.Beat(_now += TimeSpan.FromMilliseconds(50.5));

        Assert.Equal(TimeSpan.FromMilliseconds(101), Taken(new SessionsNow(0, first.Time, NextTick: TimeSpan.Zero)).Time);
    }

    private void Beats(int times)
    {
        for (; times > 0; times--) _clock.Beat(_now += TimeSpan.FromMilliseconds(100));
    }

    private void Renews(int sessions)
    {
        for (var session = 1; session <= sessions; session++) _clock.Renew(new LogIndex(session));
    }

    private ClockTick Taken(SessionsNow sessions)
    {
        var bytes = _clock.TakeDue(sessions);
        Assert.True(ClockTick.TryDecode(bytes, out var tick));
        return tick;
    }

    private static SessionsNow Sessions(int time) => new(1, TimeSpan.FromSeconds(time));
}
