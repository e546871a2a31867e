using System.Text;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Protocol.Tests.Sessions;

/// <summary>A session belongs to one client: the index identifies it, and the token proves the ownership.</summary>
public sealed class SessionTokenTests
{
    private static readonly SessionToken Secret = new(0x1122334455667788, 0x99AABBCCDDEEFF00);
    private static readonly SessionToken Other = new(0x1122334455667788, 0x99AABBCCDDEEFF01);

    private readonly SessionTable _table = new();
    private readonly Echo _machine = new();

    [Fact]
    public void Without_its_token_a_session_can_be_neither_used_nor_read()
    {
        var ann = _table.Register(new LogIndex(7), Secret, "10.0.0.1");
        Send(ann, 0, 1, "ann");

        SessionId[] thieves = [new(7), new(7, Other), new(7, new SessionToken(0, Secret.Low))];
        Assert.All(thieves, thief =>
        {
            Assert.Equal((CommandStatus.SessionExpired, ""), Send(thief, 0, 1, "stolen"));
            Assert.Equal((CommandStatus.SessionExpired, ""), Send(thief, 1 << 20, (1 << 20) + 1, "stolen"));
            Assert.False(_table.Contains(thief));
            _table.Close(thief);
        });

        Assert.Equal((CommandStatus.Done, "ann"), Send(ann, 0, 1, "again"));
        Assert.Equal(["ann"], _machine.Applied);
    }

    [Fact]
    public void After_a_new_bootstrap_an_old_client_cannot_use_a_new_clients_session()
    {
        var old = new SessionTable().Register(new LogIndex(2), Secret, "10.0.0.1");
        var young = _table.Register(new LogIndex(2), Other, "10.0.0.1");

        Assert.Equal((CommandStatus.SessionExpired, ""), Send(old, 50, 51, "of the old client"));

        Assert.Equal((CommandStatus.Done, "young"), Send(young, 0, 1, "young"));
    }

    // A copy of a registration that comes late must not bring back a session whose commands were applied: they could be
    // applied again.
    [Fact]
    public void Two_copies_of_a_registration_open_two_sessions()
    {
        var first = _table.Register(new LogIndex(7), Secret, "10.0.0.1");
        Send(first, 0, 1, "once");
        _table.Close(first);
        var second = _table.Register(new LogIndex(9), Secret, "10.0.0.1");

        Assert.NotEqual(first, second);
        Assert.Equal((CommandStatus.SessionExpired, ""), Send(first, 0, 1, "once"));
        Assert.Equal(["once"], _machine.Applied);
    }

    [Fact]
    public void A_closed_session_is_removed_and_closing_it_again_has_no_effect()
    {
        var empty = Bytes();
        var ann = _table.Register(new LogIndex(7), Secret, "10.0.0.1");
        Send(ann, 0, 1, "ann");

        _table.Close(ann);
        _table.Close(ann);

        Assert.Equal(0, _table.Count);
        Assert.Equal(empty, Bytes());
    }

    [Fact]
    public void A_token_is_never_printed()
    {
        object[] all = [
            Secret, new SessionId(7, Secret), new SessionOpening(Secret, "h"), new SessionClosing(new(7, Secret)),
            new RegisterSession(1, Secret), new KeepAlive(new(7, Secret)), new DisconnectClient(new(7, Secret)),
            new SendCommands(1, CommandBatch.Encode(new(7, Secret), default, [new(new(1), default)])),
            new CommittedCommand(new(9), new(7, Secret), new(1), default)];

        Assert.All(all, one =>
        {
            var text = one.ToString()!.Replace("-", "", StringComparison.Ordinal);
            string[] halves = [$"{Secret.High:x}", $"{Secret.High}", $"{Secret.Low:x}", $"{Secret.Low}"];
            Assert.All(halves, half => Assert.DoesNotContain(half, text, StringComparison.OrdinalIgnoreCase));
        });

        Assert.Equal("7", new SessionId(7, Secret).ToString());
    }

    [Fact]
    public void Entries_that_open_and_close_a_session_have_these_bytes()
    {
        Assert.Equal("01" + "8877665544332211" + "00FFEEDDCCBBAA99" + "68312E6C616E",
            Convert.ToHexString(new SessionOpening(Secret, "h1.lan").Encode()));
        Assert.Equal("01" + "0700000000000000" + "8877665544332211" + "00FFEEDDCCBBAA99",
            Convert.ToHexString(new SessionClosing(new(7, Secret)).Encode()));
    }

    [Fact]
    public void Decoded_session_entries_equal_the_encoded_ones()
    {
        Assert.True(SessionOpening.TryDecode(new SessionOpening(Secret, "h1.lan").Encode(), out var opening));
        Assert.Equal(new SessionOpening(Secret, "h1.lan"), opening);
        Assert.True(SessionClosing.TryDecode(new SessionClosing(new(7, Secret)).Encode(), out var closing));
        Assert.Equal(new SessionClosing(new(7, Secret)), closing);

        // A host name is untrusted input; an invalid one counts as missing.
        string[] impossible = ["a b", "h\n1", "hé", new string('h', 254)];
        Assert.All(impossible, owner =>
        {
            Assert.True(SessionOpening.TryDecode(new SessionOpening(Secret, owner).Encode(), out var read));
            Assert.Equal("", read.Owner);
        });
    }

    [Theory]
    [InlineData("")]
    [InlineData("02" + "0100000000000000" + "0100000000000000")]
    [InlineData("01" + "0100000000000000" + "01000000000000")]
    [InlineData("01" + "0000000000000000" + "0000000000000000")]
    [InlineData("01" + "0100000000000000" + "0100000000000000" + "20")]
    [InlineData("01" + "0100000000000000" + "0100000000000000" + "E9")]
    public void Invalid_openings_are_refused(string hex) =>
        Assert.False(SessionOpening.TryDecode(Convert.FromHexString(hex), out _));

    [Fact]
    public void An_owner_longer_than_a_host_name_is_refused()
    {
        var bytes = (byte[])[.. new SessionOpening(Secret, new string('h', 253)).Encode(), (byte)'h'];

        Assert.True(SessionOpening.TryDecode(bytes.AsSpan(0, bytes.Length - 1), out _));
        Assert.False(SessionOpening.TryDecode(bytes, out _));
    }

    [Theory]
    [InlineData("")]
    [InlineData("02" + "0700000000000000" + "0100000000000000" + "0100000000000000")]
    [InlineData("01" + "0000000000000000" + "0100000000000000" + "0100000000000000")]
    [InlineData("01" + "FFFFFFFFFFFFFFFF" + "0100000000000000" + "0100000000000000")]
    [InlineData("01" + "0700000000000000" + "0000000000000000" + "0000000000000000")]
    [InlineData("01" + "0700000000000000" + "0100000000000000" + "0100000000000000" + "00")]
    public void Invalid_closings_are_refused(string hex) =>
        Assert.False(SessionClosing.TryDecode(Convert.FromHexString(hex), out _));

    [Fact]
    public void A_batch_with_a_token_has_these_bytes()
    {
        var bytes = Batch(new SessionId(7, Secret), 2, (3, "ab"));

        Assert.Equal(
            "02" + "0700000000000000" + "0200000000000000" + "01000000" + "8877665544332211" + "00FFEEDDCCBBAA99"
                + "0300000000000000" + "02000000" + "6162",
            Convert.ToHexString(bytes));
        Assert.Equal(CommandBatch.HeaderBytes + CommandBatch.CommandHeaderBytes + 2, bytes.Length);
        Assert.True(CommandBatch.TryDecode(bytes, out var batch));
        Assert.Equal(new SessionId(7, Secret), batch.Session);
        Assert.Equal("ab", Encoding.ASCII.GetString(Assert.Single(batch.Commands).Body.Span));
        Assert.All(Corrupted.CutShort(bytes), part => Assert.False(CommandBatch.TryDecode(part, out _)));
    }

    [Fact]
    public void A_batch_of_version_2_needs_a_token()
    {
        var bytes = Batch(new SessionId(7, Secret), 2, (3, "ab"));
        bytes.AsSpan(21, 16).Clear();

        Assert.False(CommandBatch.TryDecode(bytes, out _));
    }

    // A client sends only commands without a result, so it cannot have acknowledged all of them.
    [Theory]
    [InlineData(3, false)]
    [InlineData(1L << 50, false)]
    [InlineData(2, true)]
    [InlineData(0, true)]
    public void A_batch_that_acknowledges_unsent_commands_is_refused(long acknowledged, bool isRead) =>
        Assert.Equal(isRead,
            CommandBatch.TryDecode(Batch(new SessionId(7, Secret), acknowledged, (3, "ab"), (1, "c")), out _));

    private (CommandStatus Status, string Text) Send(SessionId session, long acknowledged, long sequence, string body)
    {
        Assert.True(CommandBatch.TryDecode(Batch(session, acknowledged, (sequence, body)), out var batch));
        var result = Assert.Single(_table.Execute(new LogIndex(100), batch, _machine));
        return (result.Status, Encoding.ASCII.GetString(result.Result.Span));
    }

    private static byte[] Batch(SessionId session, long acknowledged, params (long Sequence, string Body)[] commands) =>
        CommandBatch.Encode(session, new SequenceNumber(acknowledged), [.. commands.Select(
            command => new Command(new SequenceNumber(command.Sequence), Encoding.ASCII.GetBytes(command.Body)))]);

    private byte[] Bytes()
    {
        using var capture = _table.Capture();
        var stream = new MemoryStream();
        capture.WriteTo(stream);
        return stream.ToArray();
    }

    private sealed class Echo : IStateMachine
    {
        public List<string> Applied { get; } = [];

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            Applied.Add(Encoding.ASCII.GetString(command.Body.Span));
            return command.Body.ToArray();
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
