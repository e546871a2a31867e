using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using RaftAkka.Inbound;
using RaftAkka.Testing;
using RaftAkka.Testing.Network;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Inbound;

public sealed class InboundGateTests
{
    private const string Own = "akka.tcp://raftakka@10.0.0.1:4051";
    private const string Caller = "akka.tcp://client@10.0.0.9:5000";

    private static readonly byte[] Known = AkkaFrames.Payload(AkkaFrames.Raft, Manifests.AskStatus, [1, 2]);
    private static readonly IPAddress CallersHost = IPAddress.Parse("10.0.0.9");

    public static TheoryData<string> Recipients => ["/user/raft", "/user/raft/server", "/user/raft/sessions/7-c#1234"];

    public static TheoryData<string> Others =>
    [
        "/", "/user", "/user/", "/user/raftx", "/user/other/server", "/system/endpointManager", "/remote/akka.tcp/x", "/temp/$a",
        "/deadLetters", "", "/user/raft/..", "/user/raft/../../system/endpointManager", "/user/raft/server/../..#1",
    ];

    public static TheoryData<int, string> Foreign => new()
    {
        { AkkaFrames.System, "System.Drawing.Bitmap, System.Drawing.Common" }, { AkkaFrames.System, "" },
        { AkkaFrames.Miscellaneous, "K" }, { AkkaFrames.Miscellaneous, "PP" }, { AkkaFrames.Miscellaneous, "STF" },
        { AkkaFrames.Miscellaneous, "RWHB" }, { 0, "" }, { 1, "System.String" }, { 2, "x" }, { 3, "" }, { 17, "S" },
        { AkkaFrames.Raft, "" }, { AkkaFrames.Raft, "zz9" }, { AkkaFrames.Raft, "as1as1as1" }, { -4711, "as1" },
    };

    [Theory, MemberData(nameof(Recipients))]
    public void Raft_messages_reach_the_actors_of_the_group(string path)
    {
        var gate = WithHandshake();

        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + path, Known, Caller + "/user/c#1")));
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + path, Known)));
    }

    [Fact]
    public void A_message_for_a_group_that_is_about_to_start_is_lost_without_a_warning()
    {
        var rules = Rules();
        var gate = new InboundGate(rules, CallersHost, new AccessCheck("10.0.0.9", grant: null));
        gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000));
        var direct = AkkaFrames.To(Own + "/user/leases/server", Known);
        var selected = AkkaFrames.To(Own + "/", AkkaFrames.Selection(Known, "user", "leases", "server"));
        Assert.Equal((Verdict.Drop, Verdict.Drop), (gate.Check(direct), gate.Check(selected)));

        rules.Hosted["leases"].IsAnnounced = true;
        Assert.Equal((Verdict.Ignore, Verdict.Ignore), (gate.Check(direct), gate.Check(selected)));

        rules.Hosted["leases"].Node = ActorRefs.Nobody;
        Assert.Equal((Verdict.Pass, Verdict.Pass), (gate.Check(direct), gate.Check(selected)));
    }

    [Fact]
    public void Every_Raft_message_is_known()
    {
        var gate = WithHandshake();

        Assert.All(Manifests.All.Except([Manifests.ConnectClient, Manifests.OpenBackup]), manifest => Assert.Equal(
            Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/raft/server", AkkaFrames.Payload(AkkaFrames.Raft, manifest)))));
    }

    [Theory, MemberData(nameof(Others))]
    public void Raft_messages_reach_no_other_actor(string path)
    {
        var gate = WithHandshake();

        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + path, Known, Caller + "/user/c")));
    }

    [Theory, MemberData(nameof(Foreign))]
    public void Other_messages_are_dropped_however_they_are_addressed(int serializer, string manifest)
    {
        var gate = WithHandshake();
        var payload = AkkaFrames.Payload(serializer, manifest, [1]);

        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft/server", payload)));
        Assert.Contains($"serializer {serializer}, manifest '{manifest}'", gate.Reason, StringComparison.Ordinal);
        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(
            Own + "/", AkkaFrames.Selection(payload, "user", "raft", "server"))));
    }

    [Fact]
    public void A_system_with_only_clients_accepts_only_replies_to_them()
    {
        var gate = new InboundGate(
            Rules() with { OnlyReplies = true }, CallersHost, new AccessCheck("10.0.0.9", grant: null));
        gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000));

        Verdict Send(string path, string manifest, int serializer = AkkaFrames.Raft) =>
            gate.Check(AkkaFrames.To(Own + path, AkkaFrames.Payload(serializer, manifest), Caller + "/user/raft/sessions/7"));

        Assert.Equal(Verdict.Pass, Send("/user/client", Manifests.BatchResults));
        Assert.Equal(Verdict.Pass, Send("/user/$a/$b#12", Manifests.BatchResults));
        Assert.Equal(Verdict.Drop, Send("/system/endpointManager", Manifests.BatchResults));
        Assert.Equal(Verdict.Drop, Send("/user/../system/endpointManager", Manifests.BatchResults));
        Assert.Equal(Verdict.Drop, Send("/user/client", Manifests.SendCommands));
        Assert.Equal(Verdict.Drop, Send("/user/client", Manifests.AppendEntries));
        Assert.Equal(Verdict.Drop, Send("/user/client", "K", AkkaFrames.Miscellaneous));
    }

    [Fact]
    public void Identify_messages_must_be_empty()
    {
        var gate = WithHandshake();
        var nothing = AkkaFrames.Payload(AkkaFrames.Miscellaneous, "ID");
        var something = AkkaFrames.Payload(AkkaFrames.Miscellaneous, "ID", AkkaFrames.Message(
            identify => AkkaFrames.Bytes(identify, 1, AkkaFrames.Payload(AkkaFrames.System, "System.Drawing.Bitmap"))));
        var answer = AkkaFrames.Payload(AkkaFrames.Miscellaneous, "AID", AkkaFrames.Message(
            identity => AkkaFrames.Bytes(identity, 1, AkkaFrames.Payload(AkkaFrames.System, "System.Drawing.Bitmap"))));

        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/raft", nothing)));
        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft", something)));
        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft", answer)));
    }

    [Fact]
    public void A_selection_reaches_only_the_actors_of_the_group()
    {
        var gate = WithHandshake();

        Verdict Select(params string[] names) => gate.Check(AkkaFrames.To(Own + "/", AkkaFrames.Selection(Known, names)));

        Assert.Equal(Verdict.Pass, Select("user", "raft", "sessions"));
        Assert.Equal(Verdict.Drop, Select("user"));
        Assert.Equal(Verdict.Drop, Select("user", "other"));
        Assert.Equal(Verdict.Drop, Select("system", "raft"));
        Assert.Equal(Verdict.Drop, Select("user", "raft", ".."));
        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(
            Own + "/user/raft/server", AkkaFrames.Selection(Known, "user", "raft"))));
    }

    [Theory]
    [InlineData("akka.tcp://raftakka@10.0.0.2:4052/user/raft/server")]
    [InlineData("akka.tcp://client@10.0.0.9:50001/user/c")]
    [InlineData("akka.tcp://client@10.0.0.9:5000")]
    [InlineData("c")]
    public void A_sender_has_the_address_of_the_handshake(string sender)
    {
        var gate = WithHandshake();

        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft/server", Known, sender)));
    }

    [Fact]
    public void System_messages_are_dropped_by_their_serializer_id_too()
    {
        var gate = WithHandshake();

        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft/server", Known, sequence: 1)));
    }

    [Fact]
    public void Acknowledgements_are_removed_and_their_message_passes()
    {
        var gate = WithHandshake();
        var plain = AkkaFrames.To(Own + "/user/raft/server", Known);

        Assert.Equal(Verdict.Ignore, gate.Check(AkkaFrames.Ack(1_000)));
        Assert.Equal(Verdict.Replace, gate.Check(AkkaFrames.To(Own + "/user/raft/server", Known, withAck: true)));

        Assert.Equal(plain, gate.Replacement);
    }

    [Fact]
    public void A_repeated_field_closes_the_connection()
    {
        var gate = WithHandshake();
        var twice = AkkaFrames.Message(frame =>
        {
            AkkaFrames.Bytes(frame, 1, [1]);
            AkkaFrames.Bytes(frame, 1, [2]);
        });

        Assert.Equal(Verdict.Close, gate.Check(twice));
    }

    // Protobuf skips such a field, so Akka would read its default value.
    [Fact]
    public void A_field_of_another_type_closes_the_connection()
    {
        var noSystemMessage = AkkaFrames.Message(frame => AkkaFrames.Bytes(frame, 1, AkkaFrames.Message(container =>
            AkkaFrames.Bytes(container, 2, AkkaFrames.Message(envelope =>
            {
                AkkaFrames.Bytes(envelope, 1, AkkaFrames.Message(path => AkkaFrames.Text(path, 1, Own + "/user/raft/server")));
                AkkaFrames.Bytes(envelope, 2, Known);
                AkkaFrames.Number(envelope, 5, ulong.MaxValue);
            })))));
        var heartbeat = AkkaFrames.Message(frame => AkkaFrames.Bytes(frame, 2, AkkaFrames.Message(
            command => AkkaFrames.Fixed(command, 1, AkkaFrames.Heartbeat))));

        Assert.Equal(Verdict.Close, WithHandshake().Check(noSystemMessage));
        Assert.Equal(Verdict.Close, WithHandshake().Check(heartbeat));
    }

    [Fact]
    public void An_empty_command_beside_a_message_closes_the_connection()
    {
        var message = AkkaFrames.To(Own + "/user/raft/server", Known);
        var both = message.Concat(AkkaFrames.Message(frame => AkkaFrames.Bytes(frame, 2, []))).ToArray();

        Assert.Equal(Verdict.Pass, WithHandshake().Check(message));
        Assert.Equal(Verdict.Close, WithHandshake().Check(both));
    }

    [Fact]
    public void A_servers_host_must_be_a_valid_name_and_in_its_certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=n2", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("n2.example.com");
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));

        Verdict Connect(string system, string host) => new InboundGate(
            Rules() with { ServerSystem = "servers" }, CallersHost, new AccessCheck("CN=n2", grant: null), certificate)
            .Check(AkkaFrames.HandshakeOf(system, host, 4051));

        Assert.Equal(Verdict.Pass, Connect("raftakka", "n2.example.com"));
        Assert.Equal(Verdict.Close, Connect("raftakka", "n3.example.com"));
        Assert.Equal(Verdict.Close, Connect("raftakka", "a%b"));
        Assert.Equal(Verdict.Close, Connect("servers", "n3.example.com"));
        Assert.Equal(Verdict.Pass, Connect("client", "n3.example.com"));
    }

    [Fact]
    public void With_only_Raft_messages_a_disassociation_is_final()
    {
        var gate = WithHandshake();

        Assert.Equal(Verdict.Replace, gate.Check(AkkaFrames.Command(AkkaFrames.Disassociate)));
        Assert.Equal(AkkaFrames.Command(AkkaFrames.ShuttingDown), gate.Replacement);
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.Command(AkkaFrames.Heartbeat)));
    }

    // Akka would otherwise number its next system messages differently from the other side, and quarantine it.
    [Theory]
    [InlineData(false, 3UL), InlineData(true, 3UL), InlineData(false, ulong.MaxValue), InlineData(true, ulong.MaxValue)]
    public void A_disassociation_is_not_final_after_a_message_of_the_application(bool isSent, ulong sequence)
    {
        var rules = Rules(onlyRaft: false);
        var message = AkkaFrames.To(Own + "/user/x", AkkaFrames.Payload(99, "m"), sequence: sequence);

        InboundGate Connect()
        {
            var gate = new InboundGate(rules, CallersHost, new AccessCheck("10.0.0.9", grant: null));
            gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000));
            gate.Check(AkkaFrames.To(Own + "/user/raft", Known));
            gate.OnSending(AkkaFrames.To(Caller, AkkaFrames.Selection(Known, "user", "client")));
            Assert.False(gate.IsShared);   // Raft's messages stay within the limits of the transport.
            return gate;
        }

        Assert.Equal(Verdict.Replace, Connect().Check(AkkaFrames.Command(AkkaFrames.Disassociate)));
        var gate = Connect();
        if (isSent) gate.OnSending(message);
        else gate.Check(message);
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.Command(AkkaFrames.Disassociate)));
        Assert.Equal(Verdict.Pass, Connect().Check(AkkaFrames.Command(AkkaFrames.Disassociate)));   // Nor on later connections.
    }

    [Fact]
    public void There_is_exactly_one_handshake_before_all_messages()
    {
        var handshake = AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000);

        Assert.Equal(Verdict.Close, Gate().Check(AkkaFrames.Command(AkkaFrames.Heartbeat)));
        Assert.Equal(Verdict.Close, Gate().Check(AkkaFrames.To(Own + "/user/raft/server", Known)));
        Assert.Equal(Verdict.Close, WithHandshake().Check(handshake));
    }

    [Theory]
    [InlineData("cli ent", "10.0.0.9", 5000, "tcp")]
    [InlineData("client", "", 5000, "tcp")]
    [InlineData("client", "ho/st", 5000, "tcp")]
    [InlineData("client", "10.0.0.9", 0, "tcp")]
    [InlineData("client", "10.0.0.9", 65536, "tcp")]
    [InlineData("client", "10.0.0.9", 5000, "udp")]
    [InlineData("raftakka", "10.0.0.1", 4051, "tcp")]   // This very system.
    [InlineData("raftakka", "10.0.0.2", 4051, "tcp")]   // A server, from elsewhere.
    [InlineData("raftakka", "[10.0.0.2]", 4051, "tcp")]
    public void A_handshake_with_an_impossible_address_closes_the_connection(
        string system, string host, int port, string protocol) =>
        Assert.Equal(Verdict.Close, Gate().Check(AkkaFrames.HandshakeOf(system, host, port, protocol: protocol)));

    [Fact]
    public void Only_a_servers_connection_must_come_from_its_own_address()
    {
        var mapped = IPAddress.Parse("10.0.0.2").MapToIPv6();

        Assert.Equal(Verdict.Pass, Gate(mapped).Check(AkkaFrames.HandshakeOf("raftakka", "10.0.0.2", 4051)));
        Assert.Equal(Verdict.Pass, Gate().Check(AkkaFrames.HandshakeOf("client", "172.17.0.2", 4051)));
        Assert.Equal(Verdict.Pass, Gate(checksOrigin: false).Check(AkkaFrames.HandshakeOf("raftakka", "10.0.0.2", 4051)));
    }

    [Fact]
    public void Only_a_servers_host_name_has_to_be_looked_up()
    {
        bool MustLookUp(string system, string host, bool checksOrigin = true)
        {
            var gate = Gate(checksOrigin: checksOrigin);
            Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.HandshakeOf(system, host, 4051)));
            return gate.HasUnknownHost;
        }

        Assert.True(MustLookUp("raftakka", "a-name"));
        Assert.False(MustLookUp("raftakka", "10.0.0.9"));
        Assert.False(MustLookUp("client", "a-name"));
        Assert.False(MustLookUp("raftakka", "a-name", checksOrigin: false));
    }

    [Fact]
    public void With_all_messages_allowed_those_between_servers_must_come_from_the_servers_host()
    {
        var append = AkkaFrames.To(Own + "/user/raft/server", AkkaFrames.Payload(AkkaFrames.Raft, Manifests.AppendEntries));

        InboundGate Connect(string host)
        {
            var gate = Gate(onlyRaft: false);
            Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.HandshakeOf("raftakka", host, 4052)));
            Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/x", AkkaFrames.Payload(99, "m"))));
            return gate;
        }

        Assert.Equal(Verdict.Pass, Connect("10.0.0.9").Check(append));
        Assert.Equal(Verdict.Drop, Connect("10.0.0.2").Check(append));
        var named = Connect("n2");
        Assert.Equal(Verdict.Ignore, named.Check(append));   // The name is still being looked up.
        named.OnHostFound("comes from elsewhere");
        Assert.Equal(Verdict.Drop, named.Check(append));
        named.OnHostFound(null);
        Assert.Equal(Verdict.Pass, named.Check(append));
    }

    [Fact]
    public void With_all_messages_allowed_only_invalid_frames_and_forged_senders_of_Raft_are_refused()
    {
        var gate = Gate(onlyRaft: false);
        gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000));

        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/x", AkkaFrames.Payload(99, "m"), withAck: true)));
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.Command(AkkaFrames.Disassociate)));
        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft/server", Known, "akka.tcp://raftakka@10.0.0.2:4052/x")));
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/raft/server", Known, Caller + "/user/c")));
        Assert.Equal(Verdict.Close, gate.Check("garbage"u8));
    }

    // Every kind of frame is truncated or changed at every byte. None may throw, or turn into another message.
    [Fact]
    public void Damaged_or_truncated_frames_never_throw()
    {
        var frame = AkkaFrames.To(Own + "/", AkkaFrames.Selection(Known, "user", "raft", "sessions"), Caller + "/user/c");
        var gate = WithHandshake();

        byte[] everyChange = [.. Enumerable.Range(1, 255).Select(change => (byte)change)];

        Assert.All(Corrupted.CutShort(frame), cut => gate.Check(cut));
        Assert.All(Corrupted.InOneByte(frame, everyChange), changed => gate.Check(changed));
    }

    private static InboundGate Gate(IPAddress? from = null, bool onlyRaft = true, bool checksOrigin = true) => new(
        Rules(onlyRaft, checksOrigin), from ?? CallersHost, new AccessCheck("10.0.0.9", grant: null));

    private static InboundRules Rules(bool onlyRaft = true, bool checksOrigin = true) =>
        new(onlyRaft, checksOrigin, Address.Parse(Own), "raft");

    private static InboundGate WithHandshake()
    {
        var gate = Gate();
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000)));
        return gate;
    }
}
