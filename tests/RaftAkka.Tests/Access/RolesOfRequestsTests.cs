using System.Net;
using Akka.Actor;
using RaftAkka.Access;
using RaftAkka.Inbound;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Testing.Network;
using RaftAkka.Tests.Wire;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Access;

/// <summary>Which messages a server with TLS accepts from each role.</summary>
public sealed class RolesOfRequestsTests
{
    private const string Own = "akka.tcp://raftakka@10.0.0.1:4051";

    private static readonly Dictionary<string, string> Table = new()
    {
        ["ConnectClient"] = "admin write read",
        ["KeepAlive"] = "admin write read",
        ["AskTerm"] = "admin write read",
        ["DisconnectClient"] = "admin write read",
        ["RequestDenied"] = "admin write read",
        ["AskStatus"] = "peer admin write read",
        ["AskMembers"] = "admin write read",
        ["SendQueries"] = "read",
        ["RegisterSession"] = "admin write",
        ["SendCommands"] = "write",
        ["ChangeMembership"] = "admin",
        ["InitCluster"] = "admin",
        ["TransferLeadership"] = "admin",
        ["TakeSnapshot"] = "peer admin",
        ["OrderFullBackup"] = "admin",
        ["VerifyReplicas"] = "admin",
        ["OpenBackup"] = "admin",
        ["ContinueBackup"] = "admin",
    };

    public static TheoryData<string, string> Cases
    {
        get
        {
            var cases = new TheoryData<string, string>();
            foreach (var message in WireMessages.Types.Where(type => !type.IsAssignableTo(typeof(IClientReply))))
                foreach (var role in (string[])["none", "peer", "admin", "write", "read"])
                    cases.Add(role, message.Name);
            return cases;
        }
    }

    [Theory, MemberData(nameof(Cases))]
    public void A_message_reaches_an_actor_only_from_a_role_that_it_is_for(string role, string name)
    {
        var message = WireMessages.Golden.Single(golden => golden.GetType().Name == name);
        var gate = GateFor(GrantWith(Enum.Parse<Roles>(role, ignoreCase: true)));

        var verdict = gate.Check(AkkaFrames.To(Own + "/user/raft/sessions", RaftPayload.Of(message)));

        var isAllowed = Table.GetValueOrDefault(name, "peer").Split(' ').Contains(role);
        if (isAllowed) Assert.Contains(verdict, (Verdict[])[Verdict.Pass, Verdict.Replace]);
        else Assert.Equal(message is IPeerMessage ? Verdict.Drop : Verdict.Deny, verdict);
    }

    [Fact]
    public void In_the_place_of_a_refused_request_the_actor_gets_its_number_and_the_reason()
    {
        var gate = GateFor(GrantWith(Roles.Read));
        var commands = RaftPayload.Of(new SendCommands(7, Batch("orders/1")));

        Assert.Equal(Verdict.Deny, gate.Check(AkkaFrames.To(Own + "/user/raft/sessions/1-ann", commands)));
        Assert.Equal(Frame("/user/raft/sessions/1-ann", new RequestDenied(
            7, "the certificate CN=ann has the role read, and this needs the role write (raft.tls.access)")), gate.Replacement);

        // The same rules apply to an actor selection, which a client's first message uses.
        Assert.Equal(Verdict.Deny, gate.Check(AkkaFrames.To(Own + "/", AkkaFrames.Selection(commands, "user", "raft", "sessions"))));
        Assert.Equal(
            AkkaFrames.To(Own + "/", AkkaFrames.Selection(
                RaftPayload.Of(new RequestDenied(
                    7, "the certificate CN=ann has the role read, and this needs the role write (raft.tls.access)")),
                "user", "raft", "sessions")),
            gate.Replacement);
    }

    [Fact]
    public void Of_a_batch_the_commands_for_other_keys_are_named()
    {
        var gate = GateFor(new Grant(
            "CN=ann", [new AccessRule(["CN=ann"], Roles.Write, ["orders/", "carts/"]), new AccessRule(["*"], Roles.Read, [])],
            new FirstBytes()));

        Assert.Equal(Verdict.Pass, Send(new SendCommands(7, Batch("orders/1", "carts/1"))));
        Assert.Equal(Verdict.Pass, Send(new SendQueries(8, Batch("bills/1"))));
        Assert.Equal(Verdict.Deny, Send(new SendCommands(9, Batch("orders/1", "bills/1", "carts/1", "order"))));

        var denied = new RequestDenied(
            9, "the certificate CN=ann has the role write only for keys that start with 'orders/' or 'carts/' (raft.tls.access)")
        {
            Causes = [new SequenceNumber(2), new SequenceNumber(4)],
        };
        Assert.Equal(Frame("/user/raft/sessions/1-ann", denied), gate.Replacement);

        Verdict Send(object message) => gate.Check(AkkaFrames.To(Own + "/user/raft/sessions/1-ann", RaftPayload.Of(message)));
    }

    [Fact]
    public void A_command_for_the_whole_state_machine_needs_the_role_admin_instead_of_write()
    {
        var (writer, admin) = (GateWith(Roles.Write), GateWith(Roles.Admin));

        Assert.Equal(Verdict.Pass, Send(writer, "orders/1"));
        Assert.Equal(Verdict.Pass, Send(admin, FirstBytes.Settings));
        AssertDenied(writer, 2, "role write, and this needs the role admin", "orders/1", FirstBytes.Settings);
        AssertDenied(admin, 1, "role admin, and this needs the role write", "orders/1", FirstBytes.Settings);

        InboundGate GateWith(Roles role) => GateFor(new Grant("CN=ann", [new AccessRule(["*"], role, [])], new FirstBytes()));

        Verdict Send(InboundGate gate, params string[] commands) =>
            gate.Check(AkkaFrames.To(Own + "/user/raft/sessions/1-ann", RaftPayload.Of(new SendCommands(7, Batch(commands)))));

        void AssertDenied(InboundGate gate, long cause, string reason, params string[] commands)
        {
            Assert.Equal(Verdict.Deny, Send(gate, commands));
            Assert.Equal(
                Frame("/user/raft/sessions/1-ann", new RequestDenied(7, $"the certificate CN=ann has the {reason} (raft.tls.access)")
                {
                    Causes = [new(cause)],
                }),
                gate.Replacement);
        }
    }

    // Otherwise a client could use up the places of others, or get more than its own.
    [Theory]
    [InlineData("")]
    [InlineData("CN=someone-else")]
    public void The_connection_identifies_a_client_and_its_own_claim_does_not(string claimed)
    {
        var gate = GateFor(GrantWith(Roles.Admin));
        var connect = new ConnectClient(new("c"), new("raft"), "ann") { Identity = claimed };
        var backup = new OpenBackup(new("c"), new("raft")) { Identity = claimed };

        Assert.Equal(Verdict.Replace, gate.Check(AkkaFrames.To(Own + "/user/raft/sessions", RaftPayload.Of(connect))));
        Assert.Equal(Frame("/user/raft/sessions", connect with { Identity = "CN=ann" }), gate.Replacement);

        Assert.Equal(Verdict.Replace, gate.Check(AkkaFrames.To(Own + "/user/raft/sessions", RaftPayload.Of(backup))));
        Assert.Equal(Frame("/user/raft/sessions", backup with { Identity = "CN=ann" }), gate.Replacement);
    }

    // Such a field would contain whatever the server appends to the message.
    [Fact]
    public void A_client_that_ends_its_message_with_an_incomplete_field_is_not_connected()
    {
        const int IdentityBytes = 10;
        var gate = GateFor(GrantWith(Roles.Read));
        var connect = new ConnectClient(new("c"), new("raft"), "ann") { Identity = "CN=someone-else" };
        byte[] bytes = [.. new RaftSerializer(null!).ToBinary(connect), (15 << 3) | 2, IdentityBytes];

        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(
            Own + "/user/raft/sessions", AkkaFrames.Payload(AkkaFrames.Raft, Manifests.ConnectClient, bytes))));
    }

    [Fact]
    public void In_a_system_with_other_messages_only_rafts_requests_need_a_role()
    {
        var gate = GateFor(GrantWith(Roles.None), onlyRaft: false);
        var ask = RaftPayload.Of(new AskStatus(new("c"), new("raft")));
        var timeout = RaftPayload.Of(new TimeoutNow(new(new("c"), new("raft"), new("n2"), new(7))));

        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/x", AkkaFrames.Payload(99, "m"))));
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(Own + "/user/x", RaftPayload.Of(new KeepAliveReply(ClusterView.Empty)))));
        Assert.Equal(Verdict.Deny, gate.Check(AkkaFrames.To(Own + "/user/raft/sessions", ask)));
        Assert.Equal(Verdict.Deny, gate.Check(AkkaFrames.To(Own + "/", AkkaFrames.Selection(ask, "user", "raft", "sessions"))));
        Assert.Equal(Verdict.Drop, gate.Check(AkkaFrames.To(Own + "/user/raft/server", timeout)));

        // Akka delivers what is in a selection, also if it is another selection.
        Assert.Equal(Verdict.Close, gate.Check(AkkaFrames.To(
            Own + "/", AkkaFrames.Selection(AkkaFrames.Selection(timeout, "server"), "user", "raft"))));
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.To(
            Own + "/", AkkaFrames.Selection(AkkaFrames.Selection(AkkaFrames.Payload(99, "m"), "x"), "user"))));
    }

    [Theory]
    [InlineData("/user/raft@client-1#7", true, false, true), InlineData("/user/raft-etcd/$a", true, false, true)]
    [InlineData("/user/raft@client-1#7", false, false, false), InlineData("/user/raft-etcd", false, false, false)]
    [InlineData("/user/raft@client-1", true, true, false), InlineData("/user//raft@client-1", true, false, false)]
    public void Only_a_peer_may_answer_a_client_in_the_host_of_a_server(string path, bool isPeer, bool isForClients, bool passes)
    {
        var rules = new InboundRules(OnlyRaft: true, ChecksOrigin: true, Address.Parse(Own), "raft");
        rules.Hosted["raft"].Access = new AccessRules([], null);
        var grant = GrantWith(isPeer ? Roles.Peer : Roles.Admin | Roles.Write | Roles.Read);
        var gate = new InboundGate(rules, IPAddress.Parse("10.0.0.9"), new AccessCheck("CN=ann", grant, isForClients));
        gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000));

        Assert.Equal(passes ? Verdict.Pass : Verdict.Drop, gate.Check(Frame(path, new KeepAliveReply(ClusterView.Empty))));
    }

    private static byte[] Frame(string path, object message) => AkkaFrames.To(Own + path, RaftPayload.Of(message));

    private static Grant GrantWith(Roles roles) => new("CN=ann", [new AccessRule(["*"], roles, [])], null);

    private static ReadOnlyMemory<byte> Batch(params string[] bodies) => CommandBatch.Encode(
        new SessionId(10, new(7, 8)), default,
        [.. bodies.Select((body, at) => new Command(new(at + 1), System.Text.Encoding.UTF8.GetBytes(body)))]);

    private static InboundGate GateFor(Grant grant, bool onlyRaft = true)
    {
        var gate = new InboundGate(
            new InboundRules(onlyRaft, ChecksOrigin: true, Address.Parse(Own), "raft"), IPAddress.Parse("10.0.0.9"),
            new AccessCheck(grant.Certificate, grant));
        Assert.Equal(Verdict.Pass, gate.Check(AkkaFrames.HandshakeOf("client", "10.0.0.9", 5000)));
        return gate;
    }

    /// <summary>A state machine whose requests are keys, except one.</summary>
    private sealed class FirstBytes : IKeyPolicy
    {
        public const string Settings = "settings";

        public bool NeedsAdmin(ReadOnlySpan<byte> command) => command.SequenceEqual("settings"u8);

        public bool IsWithin(ReadOnlySpan<byte> request, ReadOnlySpan<byte> prefix) => request.StartsWith(prefix);
    }
}
