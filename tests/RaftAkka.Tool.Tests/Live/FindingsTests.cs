using RaftAkka.Persistence.Connections;
using RaftAkka.Server.State;
using RaftAkka.Testing;
using RaftAkka.Tool.Live;

namespace RaftAkka.Tool.Tests.Live;

/// <summary>What the first screen of the page says about servers and backups.</summary>
public sealed class FindingsTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);
    private static readonly ClusterStatus Healthy = Observed.Cluster(commit: 9, term: 3, "n1", "n2", "n3");

    private static readonly string[] AboutSilence =
    [
        ServerProblems.FollowerIsSilent(new("n2"), TimeSpan.FromSeconds(11)),
        ServerProblems.SilentVoterStillCounts(new("n2")),
    ];

    private readonly ClusterHistory _history = new(new("shop"), observer: null) { Reword = JournalAdvice.In };

    [Fact]
    public void A_dead_server_is_one_problem_and_none_of_the_leader()
    {
        var status = Observed.Of("n1", 3, Healthy.Servers[0], Observed.Silent("n2"), Healthy.Servers[2])
            .With("n1", leader => leader with { Problems = AboutSilence });

        var finding = Assert.Single(_history.Add(status, Now).Findings);

        Assert.Equal("The server n2 does not answer", finding.Title);
        Assert.StartsWith("The server did not answer. n2 is silent, but still counts", finding.Text);
        Assert.EndsWith("run 'raftakka-journal member remove n2'.", finding.Text);
    }

    [Fact]
    public void A_follower_that_only_the_leader_misses_is_a_problem_of_the_leader()
    {
        var status = Healthy.With("n1", leader => leader with { Problems = AboutSilence });

        var finding = Assert.Single(_history.Add(status, Now).Findings);

        Assert.Equal("The server n1 has a problem", finding.Title);
        Assert.StartsWith("n2 has not answered the leader for 11 s.", finding.Text);
    }

    [Fact]
    public void A_dead_leader_is_silent_as_soon_as_the_next_one_is_elected()
    {
        var next = Observed.Cluster(commit: 9, term: 4, "n2", "n1", "n3");
        _history.Add(Healthy, Now);

        var picture = _history.Add(
            Observed.Of("n2", 4, Observed.Silent("n1"), next.Servers[0], next.Servers[2]), Now.AddSeconds(1));

        Assert.Equal([1, null, null], picture.Servers.Select(server => server.SilentSeconds));
    }

    [Fact]
    public void A_broken_backup_target_is_one_problem_and_none_of_a_server()
    {
        string[] problems =
        [
            "In /backups, listing the backups fails, and is retried. Not a directory.",
            "This server finds no restorable backup of its cluster in /backups.",
        ];
        var status = Healthy.With("n1", leader => leader with { Problems = problems })
            .With("n2", follower => follower with { Problems = [.. problems, ServerProblems.Removed] });

        var findings = _history.Add(status, Now).Findings;

        Assert.Equal(
            [("backup", problems[0]), ("server/n2", ServerProblems.Removed)],
            findings.Select(finding => (finding.Key, finding.Text)));
        Assert.Contains($"n2: {problems[1]}", findings[0].Details);
    }

    [Fact]
    public async Task Only_one_viewer_waits_for_a_slow_answer_if_there_is_a_recent_one()
    {
        var (clock, pending) = (new ManualClock(), new TaskCompletionSource<byte[]>());
        var answers = new Queue<Task<byte[]>>([Task.FromResult<byte[]>([]), pending.Task]);
        var shared = new SharedAnswer(answers.Dequeue, clock);
        var first = shared.GetAsync();
        await first;

        clock.Advance(TimeSpan.FromSeconds(2));
        var slow = shared.GetAsync();

        Assert.NotSame(first, slow);
        Assert.Same(first, shared.GetAsync());
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Same(slow, shared.GetAsync());
    }

    [Fact]
    public void The_age_of_the_backups_is_by_the_clock_of_the_leader()
    {
        var clock = Now.AddHours(5);
        var status = Healthy.With("n1", leader => leader with
        {
            Clock = clock,
            LastRestorable = clock.AddSeconds(-4),
            LastFullBackup = clock.AddSeconds(-90),
        });

        Assert.Equal(new(HasTarget: true, 4, 90), _history.Add(status, Now).Backup);
        Assert.Equal(new(HasTarget: false, null, null), _history.Add(Healthy, Now).Backup);
    }

    [Fact]
    public async Task Viewers_share_an_answer_while_it_is_under_way_or_fresh()
    {
        var (clock, pending) = (new ManualClock(), new TaskCompletionSource<byte[]>());
        var shared = new SharedAnswer(() => pending.Task, clock);

        var first = shared.GetAsync();
        clock.Advance(TimeSpan.FromHours(1));
        Assert.Same(first, shared.GetAsync());

        pending.SetResult([]);
        await first;
        var second = shared.GetAsync();
        await second;
        Assert.NotSame(first, second);
        Assert.Same(second, shared.GetAsync());
    }
}
