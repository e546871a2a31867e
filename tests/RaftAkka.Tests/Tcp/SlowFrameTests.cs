using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.TestKit;
using Google.Protobuf;
using RaftAkka.Hosts;
using RaftAkka.Tcp;
using RaftAkka.Tests.Support;
using RaftAkka.Tests.Tls;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Tcp;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class SlowFrameTests : PatientTestKit
{
    // With TLS, all bytes that trickle belong to one record.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_frame_that_trickles_is_a_sign_of_life_for_Akka_and_for_its_sender(bool usesTls)
    {
        using var certificates = new CertificateFolder();
        certificates.Issue("n1", ["127.0.0.1"]);
        var tls = usesTls ? certificates.Settings("n1") : "";
        using var system = ActorSystem.Create("raftakka", Patience.Akka + tls);
        var config = ConfigurationFactory.ParseString(
            "hostname = \"127.0.0.1\", port = 0, inbound-messages = unchecked")
            .WithFallback(PatientRemoting.Limits.GetConfig("akka.remote.dot-netty.tcp"));
        using var transport = new TcpTransport(system, config);
        using var relay = new Relay();
        using var permits = new SemaphoreSlim(0);
        var (sender, sent, received) = await ConnectAsync(transport, relay);
        var frame = ByteString.CopyFrom(new byte[10_000]);

        relay.Permits = permits;
        sender.Write(frame);
        await AwaitConditionAsync(
            () => Task.FromResult(TricklesUntilBusy()), Patience.Limit, LinkProgress.Interval);
        relay.Permits = null;
        permits.Release();

        Assert.Equal(ByteString.CopyFrom(0x12, 2, 8, 3), received.ExpectMsg<InboundPayload>().Payload);
        received.FishForMessage<InboundPayload>(inbound => inbound.Payload == frame);
        Assert.False(sent.HasMessages);
        var roundTrip = RaftHost.Of(system).BusyLinks.RoundTripTo(sender.RemoteAddress);
        Assert.Equal(OperatingSystem.IsLinux(), roundTrip > TimeSpan.Zero);

        bool TricklesUntilBusy()
        {
            permits.Release();
            return RaftHost.Of(system).BusyLinks.Contains(sender.RemoteAddress);
        }
    }

    // The first frame in each direction stands for Akka's handshake.
    private async Task<(AssociationHandle Sender, TestProbe Sent, TestProbe Received)> ConnectAsync(
        TcpTransport transport, Relay relay)
    {
        var (address, listener) = await transport.Listen();
        listener.SetResult(new ActorAssociationEventListener(TestActor));
        var sender = await transport.Associate(address.WithPort(relay.Start(address.Port!.Value)));
        var receiver = ExpectMsg<InboundAssociation>().Association;
        var (sent, received) = (CreateTestProbe(), CreateTestProbe());
        foreach (var (handle, events) in new[] { (sender, sent), (receiver, received) })
        {
            handle.ReadHandlerSource.SetResult(new ActorHandleEventListener(events));
            handle.Write(ByteString.CopyFromUtf8("hello"));
        }

        sent.ExpectMsg<InboundPayload>();
        received.ExpectMsg<InboundPayload>();
        return (sender, sent, received);
    }
}
