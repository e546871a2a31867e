using System.Collections.Immutable;
using System.Text;
using RaftAkka.Digests;
using RaftAkka.Protocol.Sessions;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Digests;

/// <summary>One release logs the hashes of its results, and the next one replays the commands.</summary>
public sealed class ResultHashesTests
{
    private readonly ResultHashes _first = new();
    private readonly ResultHashes _replay = new();

    private enum Stock { Available, Lent }

    private enum WiderStock { Ordered, Available, Lent }

    [Fact]
    public void Another_value_subtype_or_item_is_a_change()
    {
        Assert.True(Differ(14, 21));
        Assert.True(Differ(Stock.Available, Stock.Lent));
        Assert.True(Differ<Outcome, Outcome>(new Granted(), new Denied()));
        Assert.True(Differ<Loan?, Loan?>(new Loan(14, new Fee(1)), null));
        Assert.True(Differ<int[], List<int>>([1, 2], [1, 3]));
        Assert.True(Differ<int[], List<int>>([1], []));
        Assert.True(Differ(new Loan(14, new Fee(1)), new WiderLoan(14, new Fee(2), new Fee(1))));
    }

    [Fact]
    public void Another_class_or_order_is_no_change()
    {
        Assert.False(Differ(new Loan(14, new Fee(1)), new WiderLoan(14, new Fee(1.0m), new Fee(5))));
        Assert.False(Differ(new WiderLoan(14, new Fee(1), new Fee(5)), new Loan(14, new Fee(1))));
        Assert.False(Differ(14, new Loan(14, new Fee(1))));
        Assert.False(Differ(14, "14"));
        Assert.False(Differ<int?, decimal?>(14, 14m));
        Assert.False(Differ(new Receipt(), new Receipt()));
        Assert.False(Differ(Stock.Lent, WiderStock.Lent));
        Assert.False(Differ<Granted, Outcome>(new Granted(), new Granted()));
        Assert.False(Differ<int[], ImmutableHashSet<int>>([2, 1], [1, 2]));
    }

    [Fact]
    public void A_cycle_ends_and_a_lazy_sequence_does_not_run()
    {
        HashSet<int> state = [1, 2];

        Assert.True(Differ(Ring(1), Ring(2)));
        Add(_first, index: 1, Enumerable.Range(1, 2).Where(state.Remove));

        Assert.Equal(2, state.Count);
    }

    [Theory, InlineData("a,b", false), InlineData("b,a", false), InlineData("a,c", true)]
    public void Results_in_bytes_may_only_differ_in_their_order(string replayed, bool isChanged)
    {
        _first.Add(Entry(1, 1, "list"), Results("a,b"));

        _replay.Add(Entry(1, 1, "list"), Results(replayed));

        Assert.Equal(isChanged, _replay.Contradict(Logged(_first, 1), after: At(0)));
    }

    [Fact]
    public void Two_commands_may_not_swap_their_results()
    {
        Add(_first, index: 1, true);
        Add(_first, index: 2, false);

        Add(_replay, index: 1, false);
        Add(_replay, index: 2, true);

        Assert.True(_replay.Contradict(Logged(_first, 2), after: At(0)));
    }

    [Theory, InlineData(14, false), InlineData(21, true)]
    public void A_replay_from_a_snapshot_skips_only_the_range_that_the_snapshot_divides(
        int last, bool isChanged)
    {
        Add(_first, index: 1, 14);
        Add(_first, index: 2, 14, milliseconds: 99);
        Add(_first, index: 3, 14, milliseconds: 100);

        Add(_replay, index: 2, 14, milliseconds: 99);
        Add(_replay, index: 3, last, milliseconds: 100);

        Assert.Equal(isChanged, _replay.Contradict(Logged(_first, 3), after: At(1)));
    }

    [Fact]
    public void A_change_before_an_earlier_digest_counts_until_the_replay_has_passed_it()
    {
        Add(_first, index: 1, 14);
        Add(_first, index: 2, 14, milliseconds: 100);
        var earlier = Logged(_first, 1);
        _first.OnLogged(earlier);
        var latest = Logged(_first, 2);

        Add(_replay, index: 1, 21);
        Add(_replay, index: 2, 14, milliseconds: 100);
        _replay.OnLogged(earlier);

        Assert.Equal(At(2), Assert.Single(latest.Results).First);
        Assert.True(_replay.Contradict(latest, after: At(0)));
        Assert.False(_replay.Contradict(latest, after: At(1)));
    }

    [Fact]
    public void A_digest_has_the_newest_hashes_that_fit()
    {
        for (var index = 1; index <= 4000; index++) Add(_first, index, 14, milliseconds: 100 * index);

        var logged = Logged(_first, 4000);

        Assert.Equal((3072, At(4000)), (logged.Results.Count, logged.Results[^1].Last));
    }

    [Fact]
    public void The_hashes_never_change()
    {
        Add(_first, index: 1, new Loan(14, Fee: null));
        _first.Add(Entry(2, 1, "list"), Results("a,b"));

        var hashes = _first.Through(At(2)).Select(hash => $"{hash.Member:x8}={hash.Hash:x8}");

        Assert.Equal(
            ["658eec67=c5331352", "d79fd5f0=3c83fbdf", "3c15c7af=f3372322", "00000001=d9d43eb3"], hashes);
    }

    private static bool Differ<TFirst, TReplay>(TFirst logged, TReplay replayed)
    {
        var (first, replay) = (new ResultHashes(), new ResultHashes());
        Add(first, index: 1, logged);
        Add(replay, index: 1, replayed);
        Assert.NotEmpty(first.Through(At(1)));
        Assert.NotEmpty(replay.Through(At(1)));
        return replay.Contradict(Logged(first, 1), after: At(0));
    }

    private static void Add<T>(ResultHashes hashes, int index, T result, int milliseconds = 0)
    {
        var time = DateTimeOffset.UnixEpoch.AddMilliseconds(milliseconds);
        hashes.Add(new CommittedCommand { Index = At(index), Time = time }, result, typeof(T));
    }

    private static CommandResult[] Results(string text) =>
        [new(default, CommandStatus.Done, Encoding.UTF8.GetBytes(text))];

    private static LoggedDigest Logged(ResultHashes hashes, int index) =>
        new(Id(index, 1), LoggedDigest.NoState, LoggedDigest.NoState, [.. hashes.Through(At(index))]);

    private static Node Ring(int value)
    {
        var node = new Node { Value = value };
        node.Next.AddRange(Enumerable.Repeat(node, 1000));
        return node;
    }

    private abstract record Outcome;

    private sealed record Granted : Outcome;

    private sealed record Denied : Outcome;

    private sealed record Fee(decimal Amount);

    private sealed record Loan(int Days, Fee? Fee);

    private sealed record WiderLoan(int Days, Fee Fee, Fee Deposit);

    private sealed class Receipt
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    private sealed class Node
    {
        public int Value { get; init; }

        public List<Node> Next { get; } = [];
    }
}
