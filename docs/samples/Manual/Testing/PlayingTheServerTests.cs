using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Settings;
using Xunit;

namespace Manual;

/// <summary>
/// Your own code and the real client, tested without any server: a probe plays the server's <c>sessions</c>
/// actor, and so every answer that a cluster may give.
/// </summary>
[Needs(Need.RealTime)]
public sealed class PlayingTheServerTests : Akka.TestKit.Xunit2.TestKit
{
    private static readonly ServerId N1 = new("n1");
    private static readonly ClusterView LedByN1 = new(new Term(1), N1, [new MemberAddress(N1, "n1:4053")]);

    [Fact]
    public async Task A_command_survives_a_busy_leader_and_an_expired_session()
    {
        var settings = new RaftClientSettings
        {
            Cluster = new ClusterId("tickets"),
            Seeds = ["n1:4053"],

            // The client must not leave a probe that is slow to answer, nor ask it anything in between.
            ServerTimeout = TimeSpan.FromMinutes(1),
            KeepAliveInterval = TimeSpan.FromMinutes(1),
            Timeout = TimeSpan.FromMinutes(2),
        };
        await using var client = RaftClient.Start(Sys, settings, servers: _ => TestActor);
        var reservation = new TicketDesk(client).ReserveAsync("4A", "ann");

        ExpectMsg<ConnectClient>();
        LastSender.Tell(new ClientConnected(N1, LedByN1, BatchBytesMax: 65_536, BatchesInFlightMax: 64));

        // The client may have asked to connect again before the answer arrived.
        var register = FishForMessage<RegisterSession>(_ => true);
        LastSender.Tell(new SessionRegistered(register.Batch, new LogIndex(7)));

        var first = ExpectMsg<SendCommands>();
        LastSender.Tell(new BatchRefused(first.Batch, RefusalReason.Busy, LedByN1, "the disk is full"));

        var second = ExpectMsg<SendCommands>();    // The same bytes, and so the same session and number.
        Assert.Equal(first.Payload.ToArray(), second.Payload.ToArray());
        LastSender.Tell(Results(second, CommandStatus.SessionExpired));

        register = ExpectMsg<RegisterSession>();   // The expired session certainly did not apply it.
        LastSender.Tell(new SessionRegistered(register.Batch, new LogIndex(8)));

        var third = ExpectMsg<SendCommands>();
        LastSender.Tell(Results(third, CommandStatus.Done, "ok"u8.ToArray()));

        Assert.Equal(Reservation.Confirmed, await reservation);
    }

    private static BatchResults Results(SendCommands sent, CommandStatus status, byte[]? result = null)
    {
        Assert.True(CommandBatch.TryDecode(sent.Payload, out var batch));
        return new BatchResults(
            sent.Batch,
            [.. batch.Commands.Select(command => new CommandResult(command.Sequence, status, result))]);
    }
}
