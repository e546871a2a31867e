using Google.Protobuf;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;
using Proto = RaftAkka.Wire.Proto;

namespace RaftAkka.Tests.Wire;

public sealed class RaftSerializerTests
{
    private static readonly string GoldenFile = Path.Combine(AppContext.BaseDirectory, "Wire", "GoldenBytes.txt");

    private readonly RaftSerializer _serializer = new(null!);

    [Fact]
    public void Every_message_has_its_own_manifest_and_a_golden_instance()
    {
        var manifests = WireMessages.Types.Select(type => Manifests.OfType(type)).ToList();

        Assert.DoesNotContain(null, manifests);
        Assert.Equal(manifests.Count, manifests.Distinct().Count());
        Assert.Empty(manifests.Intersect(Manifests.Reserved));
        Assert.Equal(WireMessages.Types, WireMessages.Golden.Select(golden => golden.GetType())
            .OrderBy(type => type.Name, StringComparer.Ordinal));
    }

    [Fact]
    public void Every_message_has_the_bytes_of_earlier_releases()
    {
        var written = WireMessages.Golden
            .Select(message => $"{_serializer.Manifest(message)} {Hex(_serializer.ToBinary(message))}")
            .Order(StringComparer.Ordinal);
        var golden = File.ReadAllLines(GoldenFile).Where(line => !line.StartsWith('#'));

        Assert.True(golden.SequenceEqual(written),
            $"""
            The wire format changed: servers of the release before could not talk to this one.
            If that is decided, give the message a new manifest, keep reading the old one for a release, write it
            into CHANGELOG.md, and replace the lines in tests/RaftAkka.Tests/Wire/GoldenBytes.txt. What is written now:
            {string.Join('\n', written)}
            """);
    }

    [Fact]
    public void Messages_of_earlier_releases_are_decoded()
    {
        Assert.All(File.ReadAllLines(GoldenFile).Where(line => !line.StartsWith('#')), line =>
        {
            var (manifest, bytes) = (line[..3], Convert.FromHexString(line[3..].Trim()));
            var expected = WireMessages.Golden.Single(message => _serializer.Manifest(message) == manifest);
            Same.Message(expected, _serializer.FromBinary(bytes, manifest));
        });
    }

    [Fact]
    public void The_candidate_of_a_vote_and_of_a_pre_vote_arrives()
    {
        var vote = WireMessages.Golden.OfType<VoteReply>().Single() with { Candidate = new("s2.gen2") };
        var preVote = WireMessages.Golden.OfType<PreVoteReply>().Single() with { Candidate = new("s2") };

        Assert.Equal(vote, Decoded(vote));
        Assert.Equal(preVote, Decoded(preVote));
    }

    // The release before access rules does not know their fields.
    [Fact]
    public void Refusals_without_the_fields_of_access_rules_are_read()
    {
        Same.Message(
            new BatchRefused(2, RefusalReason.NotLeader, ClusterView.Empty, "node-2 leads"),
            _serializer.FromBinary(
                Convert.FromHexString("080210011a00220c6e6f64652d32206c65616473"), Manifests.BatchRefused));
        Same.Message(
            new ClientRefused(new("node-1"), "another cluster", true),
            _serializer.FromBinary(
                Convert.FromHexString("0a066e6f64652d31120f616e6f7468657220636c75737465721801"), Manifests.ClientRefused));
        Same.Message(
            new ConnectClient(new("orders"), new("raft"), "client-1"),
            _serializer.FromBinary(
                Convert.FromHexString("0a066f72646572731204726166741a08636c69656e742d31"), Manifests.ConnectClient));
    }

    // An older client gives up on a malformed request, and would repeat one that was refused for an unknown reason.
    [Theory, InlineData(RefusalReason.NotPermitted), InlineData(RefusalReason.DiskReserved)]
    public void To_an_older_client_a_request_that_is_refused_for_a_later_reason_is_malformed(
        RefusalReason reason)
    {
        var bytes = _serializer.ToBinary(new BatchRefused(2, reason, ClusterView.Empty, ""));

        Assert.Equal(Proto.RefusalReason.Malformed, Proto.BatchRefused.Parser.ParseFrom(bytes).Reason);
        Assert.Equal(reason, ((BatchRefused)_serializer.FromBinary(bytes, Manifests.BatchRefused)).Reason);
    }

    // Servers answer them at once, as before.
    [Fact]
    public void Queries_of_clients_without_long_polls_are_decoded() => Same.Message(
        new SendQueries(3, new byte[] { 7 }, ReadConsistency.Stale),
        _serializer.FromBinary(Convert.FromHexString("080310017a0107"), Manifests.SendQueries));

    // Sessions of the release before session tokens.
    [Fact]
    public void Session_messages_without_a_token_are_decoded()
    {
        Same.Message(new KeepAlive(new(42)), _serializer.FromBinary(Convert.FromHexString("082a"), Manifests.KeepAlive));
        Same.Message(new DisconnectClient(), _serializer.FromBinary([], Manifests.DisconnectClient));
        Same.Message(
            new RegisterSession(1, SessionToken.None),
            _serializer.FromBinary(Convert.FromHexString("0801"), Manifests.RegisterSession));
    }

    // A client of a release that knows no such status would drop the whole message, other results included.
    [Fact]
    public void Earlier_clients_see_a_failed_query_as_malformed()
    {
        var failed = new BatchResults(7, [new(new(1), CommandStatus.QueryFailed, "no number"u8.ToArray())]);

        var bytes = _serializer.ToBinary(failed);

        var asEarlier = RaftAkka.Wire.Proto.BatchResults.Parser.ParseFrom(bytes).Results[0];
        Assert.Equal(RaftAkka.Wire.Proto.CommandStatus.Malformed, asEarlier.Status);
        Same.Message(failed, _serializer.FromBinary(bytes, Manifests.BatchResults));
    }

    [Fact]
    public void A_status_of_a_later_release_is_decoded_as_the_nearest_known_one()
    {
        var result = new RaftAkka.Wire.Proto.CommandResult
        {
            Sequence = 1, Status = RaftAkka.Wire.Proto.CommandStatus.Malformed,
            LaterStatus = (RaftAkka.Wire.Proto.CommandStatus)99,
        };
        var bytes = new RaftAkka.Wire.Proto.BatchResults { Batch = 7, Results = { result } }.ToByteArray();

        var read = (BatchResults)_serializer.FromBinary(bytes, Manifests.BatchResults);

        Assert.Equal(CommandStatus.Malformed, read.Results[0].Status);
    }

    [Fact]
    public void A_status_without_the_state_of_the_disk_is_decoded()
    {
        var bytes = Convert.FromHexString(
            "0a066e6f64652d3110021a43080712066e6f64652d321a170a066e6f64652d31120d31302e302e302e313a343"
            + "035331a1b0a066e6f64652d32120f64622e6578616d706c653a34303533180320ac02202b282a30293828401f");

        var status = (ServerStatus)_serializer.FromBinary(bytes, Manifests.ServerStatus);

        Assert.Equal((DiskState.Unknown, new LogIndex(31)), (status.Disk, status.FirstIndex));
        Assert.Empty(status.Problems);
    }

    [Fact]
    public void The_requests_in_progress_are_decoded()
    {
        var connected = WireMessages.Golden.OfType<ClientConnected>().Single() with { ReportsProgress = true };
        var reply = new KeepAliveReply(ClusterView.Empty) { InProgress = [7, 300] };

        Assert.True(Decoded(connected).ReportsProgress);
        Assert.Equal([7, 300], Decoded(connected with { InProgress = [7, 300] }).InProgress);
        Assert.Equal([7, 300], Decoded(reply).InProgress);
        Assert.Equal("full", Decoded(reply with { Obstacle = "full" }).Obstacle);
    }

    [Fact]
    public void The_kinds_in_a_header_are_decoded_by_both_codecs()
    {
        var accepted = WireMessages.Golden.OfType<AppendAccepted>().Single();
        var header = accepted.Header with { Kinds = new(StateKind.Application, StateKind.Store) };

        Assert.Equal(header, Decoded(accepted with { Header = header }).Header);
        Assert.Equal(header, Decoded(new VoteReply(header, Granted: true)).Header);
    }

    [Fact]
    public void The_fields_of_split_answers_are_decoded()
    {
        var connected = WireMessages.Golden.OfType<ClientConnected>().Single() with { SplitsAnswers = true };
        var queries = new SendQueries(1, new byte[3]) { AnswerPartBytes = 61_440 };

        Assert.True(Decoded(connected).SplitsAnswers);
        Assert.Equal(61_440, Decoded(queries).AnswerPartBytes);
        Assert.True(Decoded(new BatchResults(1, []) { Continues = true }).Continues);
    }

    [Fact]
    public void What_a_server_says_of_its_machine_is_decoded()
    {
        var connected = WireMessages.Golden.OfType<ClientConnected>().Single();
        var status = WireMessages.Golden.OfType<ServerStatus>().First();

        Assert.Null(Decoded(connected).CommandType);
        Assert.Equal("Reserve", Decoded(connected with { CommandType = "Reserve" }).CommandType);
        Assert.True(Decoded(status with { IsSuspended = true }).IsSuspended);

        var connect = WireMessages.Golden.OfType<ConnectClient>().Single();
        var level = new LevelStatus(7, IsAdopted: false, "n2 holds it back");
        Assert.Equal(ReleaseLevel.Unknown, Decoded(connect).Release);
        Assert.Equal(ReleaseLevel.Current, Decoded(connect with { Release = ReleaseLevel.Current }).Release);
        Assert.Equal(level, Decoded(status with { Level = level }).Level);
    }

    [Fact]
    public void A_refusal_with_a_view_of_the_cluster_is_decoded()
    {
        var view = WireMessages.Golden.OfType<KeepAliveReply>().Single().View;
        var refused = WireMessages.Golden.OfType<DiskRefused>().Single() with { IsRolledBack = true, View = view };
        var removed = WireMessages.Golden.OfType<RemovalNotice>().Single() with { View = view };

        Same.Message(refused, _serializer.FromBinary(_serializer.ToBinary(refused), Manifests.DiskRefused));
        Same.Message(removed, _serializer.FromBinary(_serializer.ToBinary(removed), Manifests.RemovalNotice));
    }

    [Theory, MemberData(nameof(TypesAndSeeds))]
    public void A_decoded_message_equals_the_encoded_one(string type, int seed)
    {
        var random = new Random(seed);

        Assert.All(WireMessages.Random(Type(type), random, count: 200), message =>
            Same.Message(message, _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message))));
    }

    // Bulk messages have hand-written codecs, which must write and read the same bytes as the generated protobuf code.
    [Theory, MemberData(nameof(TypesAndSeeds))]
    public void The_generated_code_decodes_the_same_bytes(string type, int seed)
    {
        var random = new Random(seed);
        var descriptor = RaftAkka.Wire.Proto.RaftReflection.Descriptor.MessageTypes
            .Concat(RaftAkka.Wire.Proto.MembershipReflection.Descriptor.MessageTypes)
            .Concat(RaftAkka.Wire.Proto.JoiningReflection.Descriptor.MessageTypes)
            .Concat(RaftAkka.Wire.Proto.DigestsReflection.Descriptor.MessageTypes)
            .Concat(RaftAkka.Wire.Proto.BackupReflection.Descriptor.MessageTypes)
            .Single(candidate => candidate.Name == type);

        Assert.All(WireMessages.Random(Type(type), random, count: 200).Select(_serializer.ToBinary), bytes =>
            Assert.Equal(Hex(bytes), Hex(descriptor.Parser.ParseFrom(bytes).ToByteArray())));
    }

    [Theory, MemberData(nameof(TypesAndSeeds))]
    public void Fields_of_later_releases_are_ignored(string type, int seed)
    {
        var message = WireMessages.Random(Type(type), new Random(seed));
        byte[] number = [99 << 3 & 0x7f | 0x80, 99 << 3 >> 7, 5];
        byte[] text = [98 << 3 & 0x7f | 0x82, 98 << 3 >> 7, 2, 65, 66];
        byte[] fixed32 = [97 << 3 & 0x7f | 0x85, 97 << 3 >> 7, 1, 2, 3, 4];
        byte[] fixed64 = [96 << 3 & 0x7f | 0x81, 96 << 3 >> 7, 1, 2, 3, 4, 5, 6, 7, 8];

        byte[] bytes = [.. number, .. text, .. _serializer.ToBinary(message), .. fixed32, .. fixed64];

        Same.Message(message, _serializer.FromBinary(bytes, _serializer.Manifest(message)));
    }

    [Fact]
    public void Decoded_entries_share_the_received_bytes()
    {
        var append = WireMessages.Golden.OfType<AppendEntries>().Single();
        var bytes = _serializer.ToBinary(append);

        var read = (AppendEntries)_serializer.FromBinary(bytes, Manifests.AppendEntries);

        Assert.True(bytes.AsSpan().Overlaps(read.Entries.First.Record.Span));
    }

    [Fact]
    public void A_repeated_header_is_allocated_once()
    {
        var accepted = WireMessages.Golden.OfType<AppendAccepted>().Single();

        var first = (AppendAccepted)_serializer.FromBinary(_serializer.ToBinary(accepted), Manifests.AppendAccepted);
        var second = (AppendAccepted)_serializer.FromBinary(
            _serializer.ToBinary(accepted with { Matched = new(99) }), Manifests.AppendAccepted);

        Assert.Same(first.Header, second.Header);
    }

    [Fact]
    public void The_largest_entry_fits_into_a_message()
    {
        var header = new MessageHeader(
            new(new string('c', 64)), new(new string('g', 64)), new(new string('s', 64)), new(WireLimits.NumberMax));
        var id = new EntryId(header.Term, new(WireLimits.NumberMax - 1));
        var entry = LogEntry.Create(id, EntryKind.Commands, new byte[RecordCodec.PayloadBytesMax]);
        var append = new AppendEntries(
            header, id with { Index = id.Index.Previous }, LogSlice.Of(entry), id.Index.Previous,
            new ReadRound(WireLimits.NumberMax));

        Same.Message(append, _serializer.FromBinary(_serializer.ToBinary(append), Manifests.AppendEntries));
    }

    [Fact]
    public void A_too_long_text_is_truncated()
    {
        var refused = new ClientRefused(new("node-1"), new string('x', 5000), false);

        var read = (ClientRefused)_serializer.FromBinary(_serializer.ToBinary(refused), Manifests.ClientRefused);

        Assert.Equal(WireLimits.TextLengthMax, read.Reason.Length);
        Assert.EndsWith("x…", read.Reason, StringComparison.Ordinal);
    }

    public static TheoryData<string, int> TypesAndSeeds()
    {
        var data = new TheoryData<string, int>();
        foreach (var type in WireMessages.Types)
        {
            data.Add(type.Name, 1);
            data.Add(type.Name, 2);
        }

        return data;
    }

    private static Type Type(string name) => WireMessages.Types.Single(type => type.Name == name);

    private static string Hex(byte[] bytes) => Convert.ToHexStringLower(bytes);

    private T Decoded<T>(T message) where T : notnull =>
        (T)_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
}
