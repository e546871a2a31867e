using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

public sealed class FullBackupRequestTests : ClientTest
{
    private readonly FullBackupCall _call = new(id: 7, TimeSpan.FromHours(1));

    public FullBackupRequestTests() =>
        Start(FullBackupRequest.Props(_call, Settings, this, [N1.Address]), "full-backup");

    [Fact]
    public async Task The_order_is_repeated_until_the_backup_is_verified()
    {
        Answers(FullBackupStage.Running);
        Pass(Milliseconds(250));
        Answers(FullBackupStage.Verified);

        Assert.Equal("the facts", await _call.Outcome);
    }

    [Fact]
    public async Task A_leader_of_an_older_release_gets_no_order()
    {
        Leads("0.7.0");

        var refusal = await Assert.ThrowsAsync<SnapshotFailedException>(() => _call.Outcome);
        Assert.Contains(OldReleases.Advice, refusal.Message, StringComparison.Ordinal);
        N1.ExpectNothing();
    }

    [Fact]
    public async Task A_cluster_that_is_down_ends_the_call_long_before_its_timeout()
    {
        Pass(Settings.Timeout + Milliseconds(250));

        var failure = await Assert.ThrowsAsync<OutcomeUnknownException>(() => _call.Outcome);
        Assert.Contains("No backup was ordered", failure.Message, StringComparison.Ordinal);
    }

    private void Leads(string version)
    {
        N1.Sessions.ExpectMsg<AskStatus>();
        N1.Sessions.LastSender.Tell(
            new ServerStatus(N1.Id, ServerRole.Leader, View(1, N1), default, default, default)
            {
                Version = version,
            });
    }

    private void Answers(FullBackupStage stage)
    {
        Leads("0.8.0");
        Assert.Equal(7, N1.Sessions.ExpectMsg<OrderFullBackup>().Id);
        N1.Sessions.LastSender.Tell(new FullBackupProgress(N1.Id, stage, "the facts"));
    }
}
