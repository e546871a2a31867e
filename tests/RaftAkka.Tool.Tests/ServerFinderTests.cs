using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Tests.Live;

namespace RaftAkka.Tool.Tests;

/// <summary>The leader is n1. Each test lists the states that the answers lead to, in order.</summary>
public sealed class ServerFinderTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly string[] Members = ["n1", "n2", "n3"];

    private static readonly ClusterStatus NoAnswer =
        Observed.Of(null, 0, new MemberStatus(null, "h:1", null, "No route."));

    private TimeSpan _waited;

    [Fact]
    public async Task A_backup_takes_the_first_follower_and_waits_for_no_other_server()
    {
        var source = await Finder(Answering("n3")).BackupSourceAsync(Minute);

        Assert.Equal(("n3:4051", TimeSpan.Zero), (source.Address, _waited));
    }

    [Fact]
    public async Task A_backup_prefers_a_follower_that_answers_just_after_the_leader() => Assert.Equal(
        "n2:4051", (await Finder(Answering("n1"), Answering("n1", "n2")).BackupSourceAsync(Minute)).Address);

    [Fact]
    public async Task A_backup_takes_the_leader_if_no_follower_answers_soon()
    {
        var source = await Finder(Answering("n1")).BackupSourceAsync(Minute);

        Assert.Equal(("n1:4051", 0.5), (source.Address, _waited.TotalSeconds));
    }

    [Fact]
    public async Task A_backup_looks_for_a_source_for_its_whole_timeout()
    {
        var finder = Finder(NoAnswer);

        var failure = await Assert.ThrowsAsync<ToolException>(() => finder.BackupSourceAsync(Minute));

        Assert.Equal((ExitCode.Unknown, Minute), (failure.ExitCode, _waited));
        Assert.EndsWith("h:1: No route.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_named_server_is_used_as_soon_as_it_answers()
    {
        var server = await Finder(Answering("n1"), Answering("n1", "n2")).NamedAsync("n2", Minute);

        Assert.Equal(("n2:4051", TimeSpan.Zero), (server.Address, _waited));
    }

    [Theory]
    [InlineData("n9", "n1", ExitCode.Usage, 0)]
    [InlineData("n9", "n2 n3", ExitCode.Usage, 0)]
    [InlineData("n9", "n2", ExitCode.Unknown, 60)]
    [InlineData("n3", "n1 n2", ExitCode.Unknown, 60)]
    [InlineData("n3", "", ExitCode.Unknown, 60)]
    public async Task Only_the_leader_or_a_majority_proves_that_a_server_does_not_exist(
        string id, string answering, int exitCode, double seconds)
    {
        var finder = Finder(answering.Length == 0 ? NoAnswer : Answering(answering.Split(' ')));

        var failure = await Assert.ThrowsAsync<ToolException>(() => finder.NamedAsync(id, Minute));

        Assert.Equal((exitCode, seconds), (failure.ExitCode, _waited.TotalSeconds));
    }

    [Fact]
    public async Task Status_does_not_wait_for_a_server_whose_connection_has_failed()
    {
        var two = Answering("n1", "n2");
        var failed = WithThird(two, note: null);
        var justKilled = WithThird(two, note: "n1 hears it.");

        Assert.Same(failed, await Finder(Answering("n1"), two, justKilled, failed).AllAsync(Minute));
        Assert.Equal(TimeSpan.Zero, _waited);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task Status_waits_again_only_if_a_seed_has_accepted_the_connection(bool accepted, int waits)
    {
        await Finder(NoAnswer with { Servers = [NoAnswer.Servers[0] with { HasAccepted = accepted }] })
            .AllAsync(Minute);

        Assert.Equal(waits * Minute, _waited);
    }

    [Fact]
    public async Task A_status_waits_for_the_members_if_a_removed_server_answers_first()
    {
        var removed = Answering() with { Outsiders = [Observed.Server("n0", "n1", Members, 9).Status!] };

        var status = await Finder(removed, Answering(Members)).AllAsync(Minute);

        Assert.Equal([true, true, true], status.Servers.Select(server => server.IsReachable));
    }

    private static ClusterStatus WithThird(ClusterStatus status, string? note)
    {
        var refusing = status.Servers[2] with { DialFailure = Wire.DialFailure.Refused, Note = note };
        return status with { Servers = [.. status.Servers.SkipLast(1), refusing] };
    }

    private static ClusterStatus Answering(params string[] servers) => Observed.Of(
        servers.Contains("n1") ? "n1" : null, 3,
        [.. Members.Select(id =>
            servers.Contains(id) ? Observed.Server(id, "n1", Members, 9) : Observed.Silent(id))]);

    private ServerFinder Finder(params ClusterStatus[] states) => new(call =>
    {
        var found = states.FirstOrDefault(state => state.Servers.Count > 1 && call.Until!(state));
        if (found is null) _waited += call.Timeout;
        return Task.FromResult(found ?? states[^1]);
    });
}
