using RaftAkka.Server.State;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.State;

/// <summary>The time that a leader adds to its timeouts.</summary>
public sealed class CommitPaceTests
{
    private readonly CommitPace _pace = new(commitMax: Seconds(10));

    public CommitPaceTests() => _pace.OnElected(Seconds(1));

    [Theory]
    [InlineData(3, 6), InlineData(11, 20)]
    public void The_first_allowance_is_twice_the_election_up_to_a_limit(int election, int allowance)
    {
        _pace.OnElected(Seconds(election));

        Assert.Equal(Seconds(allowance), _pace.Allowance);
    }

    [Fact]
    public void One_slow_commit_is_an_outlier_and_two_set_the_pace()
    {
        Commits(index: 1, from: 10, until: 14);
        Assert.Equal(Seconds(2), _pace.Allowance);

        Commits(index: 2, from: 20, until: 24);
        Assert.Equal(Seconds(8), _pace.Allowance);
    }

    [Fact]
    public void One_append_at_a_time_is_measured_until_its_last_entry_is_committed()
    {
        Commits(index: 1, from: 10, until: 19);

        _pace.OnAppended(At(3), Seconds(20));
        _pace.OnAppended(At(4), Seconds(21));
        _pace.OnCommitted(At(2), Seconds(22));
        _pace.OnCommitted(At(3), Seconds(25));

        Assert.Equal(Seconds(10), _pace.Allowance);
    }

    [Fact]
    public void The_time_without_a_commit_restarts_with_each_commit_and_ends_with_the_last()
    {
        _pace.OnAppended(At(1), Seconds(10));
        _pace.OnAppended(At(2), Seconds(11));
        Assert.Equal(Seconds(3), _pace.TimeWithoutCommit(Seconds(13)));

        _pace.OnCommitted(At(1), Seconds(13));
        Assert.Equal(Seconds(1), _pace.TimeWithoutCommit(Seconds(14)));

        _pace.OnCommitted(At(2), Seconds(14));
        Assert.Equal(TimeSpan.Zero, _pace.TimeWithoutCommit(Seconds(20)));
    }

    [Fact]
    public void An_election_forgets_the_entries_that_waited()
    {
        _pace.OnAppended(At(1), Seconds(10));

        _pace.OnElected(Seconds(1));

        Assert.Equal(TimeSpan.Zero, _pace.TimeWithoutCommit(Seconds(20)));
    }

    private static TimeSpan Seconds(int seconds) => TimeSpan.FromSeconds(seconds);

    private void Commits(int index, int from, int until)
    {
        _pace.OnAppended(At(index), Seconds(from));
        _pace.OnCommitted(At(index), Seconds(until));
    }
}
