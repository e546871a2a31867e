using System.Text;
using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Sessions;

namespace RaftAkka.Tests.Sessions;

public sealed class ClientSessionTests : SessionTest
{
    [Fact]
    public void Commands_are_proposed_unchanged_and_answered_with_their_results()
    {
        var session = StartSession();
        var payload = Payload();
        session.Tell(new SendCommands(3, payload), Ann.Ref);

        var propose = Server.ExpectMsg<Propose>();
        Assert.Equal((3, EntryKind.Commands, payload), (propose.Batch, propose.Kind, propose.Payload));

        var results = new[] { new CommandResult(new SequenceNumber(1), CommandStatus.Done, default) };
        Server.Reply(new ProposalApplied(3, new LogIndex(42), results));
        var answer = Ann.ExpectMsg<BatchResults>();
        Assert.Equal(3, answer.Batch);
        Assert.Equal(results, answer.Results);
    }

    [Fact]
    public void Proposals_and_the_status_name_a_client_of_an_earlier_release_until_it_leaves()
    {
        StartSessions();
        Sessions.Tell(new ConnectClient(Cluster, Group, "ann") { Release = ReleaseLevel.Current }, Ann.Ref);
        Ann.ExpectMsg<ClientConnected>();
        var (session, bea) = (Ann.LastSender, CreateTestProbe("bea"));

        Sessions.Tell(new ConnectClient(Cluster, Group, "bea") { Identity = "10.0.0.7" }, bea.Ref);
        bea.ExpectMsg<ClientConnected>();
        session.Tell(new SendCommands(3, Payload()), Ann.Ref);
        Assert.Equal("10.0.0.7", Server.ExpectMsg<Propose>().OldClient);
        Sessions.Tell(new AskStatus(Cluster, Group), Ann.Ref);
        Assert.Equal("10.0.0.7", Server.ExpectMsg<AskStatus>().OldClient);

        bea.LastSender.Tell(new DisconnectClient(SessionId.None), bea.Ref);
        session.Tell(new SendCommands(4, Payload()), Ann.Ref);
        Assert.Null(Server.ExpectMsg<Propose>().OldClient);
    }

    [Fact]
    public void A_client_that_connects_again_learns_which_requests_are_in_progress()
    {
        var session = StartSession();
        session.Tell(new SendCommands(3, Payload()), Ann.Ref);
        Server.ExpectMsg<Propose>();

        session.Tell(new ClientArrived(Ann.Ref, LedBy("n1", term: 1), IsExternal: false));

        Assert.Equal([3], Ann.ExpectMsg<ClientConnected>().InProgress);
    }

    [Fact]
    public void A_client_that_asks_learns_why_the_server_cannot_write()
    {
        var session = StartSession();
        session.Tell(new ViewChanged(ClusterView.Empty) { Obstacle = "full" });

        session.Tell(new KeepAlive(), Ann.Ref);

        Assert.Equal("full", Ann.ExpectMsg<KeepAliveReply>().Obstacle);
    }

    [Fact]
    public void Queries_are_not_proposed()
    {
        var session = StartSession();
        var payload = Payload();
        session.Tell(new SendQueries(3, payload, ReadConsistency.Stale), Ann.Ref);
        Assert.Equal(new ValidatedQueries(new SendQueries(3, payload, ReadConsistency.Stale)), Server.ExpectMsg<ValidatedQueries>());

        var results = new[] { new CommandResult(new SequenceNumber(1), CommandStatus.Done, default) };
        Server.Reply(new QueriesAnswered(3, results));
        var answer = Ann.ExpectMsg<BatchResults>();
        Assert.Equal(3, answer.Batch);
        Assert.Equal(results, answer.Results);
    }

    [Fact]
    public void A_refusal_of_queries_has_the_servers_view()
    {
        var session = StartSession();
        session.Tell(new SendQueries(3, Payload()), Ann.Ref);
        Server.ExpectMsg<ValidatedQueries>();
        var view = LedBy("n2", term: 9);
        Server.Reply(new ProposalRefused(3, RefusalReason.NotLeader, view, ""));
        Assert.Equal(new BatchRefused(3, RefusalReason.NotLeader, view, ""), Ann.ExpectMsg<BatchRefused>());

        Server.Reply(new QueriesAnswered(3, []));   // Once is enough.
        AssertNothingFor(Ann);
    }

    [Fact]
    public void A_request_that_is_not_permitted_is_refused_with_the_reason()
    {
        var session = StartSession();
        session.Tell(new RequestDenied(3, "no role write") { Causes = [new(5)] }, Ann.Ref);

        var refused = Ann.ExpectMsg<BatchRefused>();
        Assert.Equal((3, RefusalReason.NotPermitted), (refused.Batch, refused.Reason));
        Assert.Equal("n1 does not permit this: no role write", refused.Facts);
        Assert.Equal([new SequenceNumber(5)], refused.Causes);
        AssertNothingFor(Server);
    }

    [Theory]
    [InlineData(RefusalReason.NotLeader)]
    [InlineData(RefusalReason.LeadershipLost)]
    [InlineData(RefusalReason.Busy)]
    internal void The_servers_refusal_is_passed_on_as_it_is(RefusalReason reason)
    {
        var session = StartSession();
        session.Tell(new SendCommands(3, Payload()), Ann.Ref);
        Server.ExpectMsg<Propose>();
        var view = LedBy("n2", term: 9);
        Server.Reply(new ProposalRefused(3, reason, view, "facts"));

        Assert.Equal(new BatchRefused(3, reason, view, "facts"), Ann.ExpectMsg<BatchRefused>());
    }

    [Fact]
    public void Commands_are_proposed_whatever_the_last_known_leader()
    {
        var session = StartSession();
        Sessions.Tell(new ViewChanged(LedBy("n2", term: 9)));
        Ann.ExpectMsg<KeepAliveReply>();
        session.Tell(new SendCommands(3, Payload()), Ann.Ref);
        Server.ExpectMsg<Propose>();
    }

    [Fact]
    public void A_too_large_batch_is_refused_with_both_sizes()
    {
        Settings = Settings with { BatchBytesMax = 100 };
        var session = StartSession();
        var bodyMax = 100 - CommandBatch.HeaderBytes - CommandBatch.CommandHeaderBytes;
        session.Tell(new SendCommands(1, Payload(bodyMax + 1)), Ann.Ref);

        var refused = Ann.ExpectMsg<BatchRefused>();
        Assert.Equal(RefusalReason.TooLarge, refused.Reason);
        Assert.Contains("101 bytes", refused.Facts, StringComparison.Ordinal);
        Assert.Contains("maximum of n1 is 100", refused.Facts, StringComparison.Ordinal);
        AssertNothingFor(Server);

        session.Tell(new SendQueries(2, Payload(bodyMax)), Ann.Ref);
        Server.ExpectMsg<ValidatedQueries>();
    }

    [Fact]
    public void One_host_can_use_half_of_the_bytes_for_all_clients()
    {
        Settings = Settings with { UncommittedBytesMax = 1000 };
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload(500)), Ann.Ref);
        Server.ExpectMsg<Propose>();

        session.Tell(new SendCommands(2, Payload()), Ann.Ref);
        session.Tell(new SendQueries(3, Payload()), Ann.Ref);
        Assert.Equal(RefusalReason.Busy, Ann.ExpectMsg<BatchRefused>().Reason);
        Assert.Contains("half of uncommitted-bytes-max", Ann.ExpectMsg<BatchRefused>().Facts, StringComparison.Ordinal);

        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        session.Tell(new SendCommands(4, Payload()), Ann.Ref);
        Assert.Equal(4, Server.ExpectMsg<Propose>().Batch);
    }

    [Fact]
    public void Commands_that_the_state_machine_cannot_apply_are_refused_by_their_numbers()
    {
        Validation = new CommandValidation(() => new ShortCommands());
        var session = StartSession();
        session.Tell(new SendCommands(1, Batch("too long")), Ann.Ref);
        Assert.Equal(RefusalReason.NotLeader, Ann.ExpectMsg<BatchRefused>().Reason);   // Perhaps a newer leader knows it.

        Sessions.Tell(new ViewChanged(LedBy("n1", term: 9)));
        Ann.ExpectMsg<KeepAliveReply>();
        session.Tell(new SendCommands(2, Batch("ok", "too long", "", "throws")), Ann.Ref);
        var refused = Ann.ExpectMsg<BatchRefused>();
        Assert.Equal(RefusalReason.Malformed, refused.Reason);
        Assert.Equal([2L, 4L], refused.Causes.Select(cause => cause.Value));
        Assert.Equal("n1's state machine cannot apply it: it has 8 bytes", refused.Facts);
        AssertNothingFor(Server);

        session.Tell(new SendCommands(3, Batch("ok")), Ann.Ref);
        Server.ExpectMsg<Propose>();
    }

    [Theory]
    [InlineData("")]
    [InlineData("no batch of commands at all")]
    public void An_invalid_batch_is_refused(string bytes)
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, Encoding.UTF8.GetBytes(bytes)), Ann.Ref);
        Assert.Equal(RefusalReason.Malformed, Ann.ExpectMsg<BatchRefused>().Reason);
        session.Tell(new SendQueries(2, Encoding.UTF8.GetBytes(bytes)), Ann.Ref);
        Assert.Equal(RefusalReason.Malformed, Ann.ExpectMsg<BatchRefused>().Reason);
        AssertNothingFor(Server);
    }

    [Theory]
    [InlineData(false, "ok", 0)]
    [InlineData(true, "ok", 2)]
    [InlineData(true, "throws", 0)]
    public void The_state_machine_decides_the_feature_level_and_not_the_client(bool hasLevels, string command, int level)
    {
        Validation = new CommandValidation(() => null, () => hasLevels ? new LevelByLength() : null);
        Assert.True(CommandBatch.TryDecode(Batch(command), out var sent));

        StartSession().Tell(new SendCommands(1, sent.WithFeatureLevel(_ => 200)), Ann.Ref);

        Assert.True(CommandBatch.TryDecode(Server.ExpectMsg<Propose>().Payload, out var proposed));
        Assert.Equal(level, proposed.FeatureLevel);
    }

    [Fact]
    public void An_empty_batch_is_refused()
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, CommandBatch.Encode(new SessionId(10), default, [])), Ann.Ref);
        Assert.Equal(RefusalReason.Malformed, Ann.ExpectMsg<BatchRefused>().Reason);
    }

    [Fact]
    public void Long_polls_have_a_limit_of_their_own()
    {
        Settings = Settings with { BatchesInFlightMax = 1 };
        var session = StartSession();
        var large = Payload(60_000);
        for (var batch = 1; batch <= 300; batch++) session.Tell(new SendQueries(batch, large) { IsLongPoll = true }, Ann.Ref);
        Assert.Equal(RefusalReason.Busy, Ann.ExpectMsg<BatchRefused>().Reason);

        session.Tell(new SendQueries(301, Payload()), Ann.Ref);
        Assert.True(Server.ExpectMsg<ValidatedQueries>().Request.IsLongPoll);
        Server.Reply(new QueriesAnswered(1, []));
        session.Tell(new SendQueries(302, large) { IsLongPoll = true }, Ann.Ref);

        var accepted = new List<long>();
        while (Server.HasMessages) accepted.Add(Server.ExpectMsg<ValidatedQueries>().Request.Batch);
        Assert.Equal([301, 302], accepted.Where(batch => batch > 300));
    }

    [Fact]
    public void Urgent_commands_have_a_reserve_beyond_the_limits_of_client_and_host()
    {
        Settings = Settings with { BatchesInFlightMax = 1, UncommittedBytesMax = 2 };
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        Assert.False(Server.ExpectMsg<Propose>().IsUrgent);

        for (var batch = 2; batch <= 4; batch++) session.Tell(new SendCommands(batch, Payload()) { IsUrgent = true }, Ann.Ref);

        Assert.True(Server.ExpectMsg<Propose>().IsUrgent);
        var refused = Ann.ExpectMsg<BatchRefused>();
        Assert.Equal((4, RefusalReason.Busy), (refused.Batch, refused.Reason));
    }

    [Fact]
    public void More_unanswered_requests_than_the_limit_are_refused_as_busy()
    {
        Settings = Settings with { BatchesInFlightMax = 2 };
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        session.Tell(new SendQueries(2, Payload()), Ann.Ref);
        session.Tell(new RegisterSession(3, Token), Ann.Ref);
        Assert.Equal((3, RefusalReason.Busy), Batch(Ann.ExpectMsg<BatchRefused>()));

        Server.ExpectMsg<Propose>();
        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        Ann.ExpectMsg<BatchResults>();
        session.Tell(new RegisterSession(4, Token), Ann.Ref);
        AssertNothingFor(Ann);

        static (long, RefusalReason) Batch(BatchRefused refused) => (refused.Batch, refused.Reason);
    }

    [Fact]
    public void A_duplicate_request_is_not_proposed_even_after_a_refusal()
    {
        var session = StartSession();
        var request = new SendCommands(1, Payload());
        session.Tell(request, Ann.Ref);
        session.Tell(request, Ann.Ref);
        Server.ExpectMsg<Propose>();
        AssertNothingFor(Server);

        Server.Reply(new ProposalRefused(1, RefusalReason.NotLeader, ClusterView.Empty, ""));
        Ann.ExpectMsg<BatchRefused>();
        session.Tell(request, Ann.Ref);   // The client counts on it: this try is certainly not in the log.
        AssertNothingFor(Server);
        AssertNothingFor(Ann);
    }

    [Fact]
    public void A_duplicate_answer_of_the_server_is_forwarded_once()
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        Server.ExpectMsg<Propose>();
        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        Server.Reply(new ProposalRefused(1, RefusalReason.LeadershipLost, ClusterView.Empty, ""));

        Ann.ExpectMsg<BatchResults>();
        AssertNothingFor(Ann);
    }

    [Fact]
    public void Every_answer_is_sent_to_the_sender_of_its_request()
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);
        var again = CreateTestProbe("ann-again");
        Connect(again);
        session.Tell(new SendCommands(2, Payload()), again.Ref);

        Server.ExpectMsg<Propose>();
        Server.ExpectMsg<Propose>();
        Server.Reply(new ProposalApplied(2, new LogIndex(43), []));
        Server.Reply(new ProposalApplied(1, new LogIndex(42), []));
        Assert.Equal(2, again.ExpectMsg<BatchResults>().Batch);
        Assert.Equal(1, Ann.ExpectMsg<BatchResults>().Batch);
    }

    [Fact]
    public void A_client_that_disconnects_is_removed_at_once()
    {
        var session = StartSession();
        Watch(session);
        session.Tell(new DisconnectClient(), Ann.Ref);
        ExpectTerminated(session);
        AssertNothingFor(Ann);
    }

    public static TheoryData<object> Requests =>
    [
        new SendCommands(1, Payload()), new SendQueries(2, Payload()), new RegisterSession(3, Token), new KeepAlive(),
        new DisconnectClient(new SessionId(7, Token)),
    ];

    // With one of Akka's wildcards, a single message could otherwise end or block the sessions of all clients.
    [Theory, MemberData(nameof(Requests), DisableDiscoveryEnumeration = true)]
    public void Only_its_own_client_can_use_or_end_a_session(object request)
    {
        var session = StartSession();
        var eve = CreateTestProbe("eve");
        session.Tell(request, eve.Ref);
        session.Tell(request, ActorRefs.NoSender);

        AssertNothingFor(Server);
        AssertNothingFor(eve);
        session.Tell(new SendCommands(1, Payload()), Ann.Ref);   // The number was not used.
        Server.ExpectMsg<Propose>();
    }

    [Fact]
    public void An_answer_has_only_the_results_that_fit_into_a_frame()
    {
        var session = StartSession();
        session.Tell(new SendCommands(1, Batch("a", "b", "c")), Ann.Ref);
        Server.ExpectMsg<Propose>();
        var half = new byte[AnswerQuota.SharedMessageBytesMax / 2];
        var results = Enumerable.Range(1, 3).Select(n => new CommandResult(new SequenceNumber(n), CommandStatus.Done, half));

        Server.Reply(new ProposalApplied(1, new LogIndex(42), [.. results]));

        Assert.Equal([1, 2], Ann.ExpectMsg<BatchResults>().Results.Select(result => result.Sequence.Value));
    }

    [Fact]
    public void Unexpected_messages_are_ignored()
    {
        var session = StartSession();
        session.Tell("gibberish", Ann.Ref);
        AssertNothingFor(Ann);
        AssertAlive(session);
    }

    private static byte[] Batch(params string[] bodies) => CommandBatch.Encode(
        new SessionId(10, Token), default,
        [.. bodies.Select((body, i) => new Command(new SequenceNumber(i + 1), Encoding.UTF8.GetBytes(body)))]);

    private sealed class LevelByLength : IFeatureLevels
    {
        public byte FeatureLevelOf(ReadOnlySpan<byte> command) =>
            command.SequenceEqual("throws"u8) ? throw new FormatException("a user's own text") : (byte)command.Length;
    }

    private sealed class ShortCommands : ICommandValidator
    {
        public string? Validate(ReadOnlySpan<byte> command) => command.Length switch
        {
            <= 2 => null,
            6 => throw new FormatException("a user's own text"),
            _ => $"it has {command.Length} bytes.",
        };
    }
}
