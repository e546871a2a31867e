using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Tests.Formation;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class HeaderGateTests
{
    private readonly RecordedLog _log = new();
    private readonly HeaderGate _gate;

    public HeaderGateTests() => _gate = new(_log);

    [Fact]
    public void The_gate_first_opens_when_all_have_answered_and_a_later_silence_leaves_it_open()
    {
        Assert.Equal(ProblemSeverity.DelaysStart, _gate.Problem?.Severity);
        Assert.Equal(ProblemSeverity.DelaysStart, After(true, null));
        Assert.EndsWith("release: peer 1. Start them, or remove them.", _gate.Problem!.Text);

        Assert.Null(After(true, true));
        Assert.Null(After(null, true, null));
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void An_older_peer_closes_the_gate_until_it_is_upgraded_or_gone()
    {
        After(true, true);

        Assert.Equal(ProblemSeverity.NotReady, After(true, false));
        Assert.Equal(ProblemSeverity.NotReady, After(true, null));
        Assert.Matches("before 0.8.0.*: peer 1\\. Deploy 0.8.0 without", Assert.Single(_log.Lines));
        Assert.Null(After(true, true));
        Assert.Equal(ProblemSeverity.NotReady, After(true, false));
        Assert.Null(After(true));
    }

    [Fact]
    public void The_first_use_of_headers_opens_the_gate_beside_an_older_peer()
    {
        After(false);

        _gate.OnHeadersInUse();

        Assert.Null(_gate.Obstacle);
    }

    [Fact]
    public void After_the_first_use_an_older_instance_is_named_and_stops_nothing()
    {
        _gate.OnHeadersInUse();

        Assert.Equal(ProblemSeverity.Degraded, After(true, false));
        Assert.Equal(ProblemSeverity.Degraded, After(true, false));

        Assert.Null(_gate.Obstacle);
        Assert.Matches("has headers, but .*: peer 1\\. .*Stop or upgrade", Assert.Single(_log.Lines));
        Assert.Null(After(true));
    }

    [Fact]
    public void A_failed_check_says_only_that_and_changes_no_verdict()
    {
        _gate.OnCheckFailed("No leader.");
        Assert.Matches("^[^.]*does not know yet[^.]*\\. Its last check.*: No leader", _gate.Obstacle);

        After(true);
        _gate.OnCheckFailed("No leader.");
        Assert.Null(_gate.Problem);

        After(false);
        _gate.OnCheckFailed("No leader.");
        Assert.Matches("before 0.8.0", _gate.Obstacle);
    }

    [Theory]
    [InlineData("", false), InlineData("0.7.0", false), InlineData("0.8.0-rc.1", true)]
    [InlineData("0.8.0", true), InlineData("0.10.0", true), InlineData("1.0.0", true)]
    public void A_server_reads_headers_from_0_8_0_on(string version, bool reads) =>
        Assert.Equal(reads, PeerReleases.ReadsHeaders(version));

    private ProblemSeverity? After(params bool?[] peers)
    {
        _gate.OnChecked([.. peers.Select((reads, number) => new PeerRelease($"peer {number}", reads))]);
        return _gate.Problem?.Severity;
    }
}
