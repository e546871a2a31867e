using RaftAkka.KeyValue.Wire;
using RaftAkka.Processes.Support;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Testing.Network;

namespace RaftAkka.Processes;

/// <summary>
/// A stranger who knows everything (cluster, group, ids, terms, the encoding) sends well-formed messages of Raft: no process
/// ends, no disk has anything of them, and the cluster serves.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class ForgedMessagesTests
{
    private static readonly ClusterId Cluster = new("demo");
    private static readonly GroupName Group = new("raft");
    private static readonly Term Greatest = new(Headroom.TermMax);

    // Attacks that once succeeded, sent under a member's id and under an unknown one.
    internal static readonly (string Effect, Func<MessageHeader, IPeerMessage> Forge)[] Attacks =
    [
        ("two leaders of a term end the process",
            header => new AppendEntries(header, default, LogSlice.Empty, LogIndex.Zero, default)),
        ("no later term can be sent",
            header => new RequestVote(header with { Term = Greatest }, EntryAt(header, 9)) { IsTransfer = true }),
        ("the state is that of another cluster",
            header => new InstallSnapshot(Next(header), EntryAt(header, 1_000_000), 100, 1, 0, new byte[100])),
        ("a forged entry is committed", header => AppendTo(header, EntryKind.NoOp, [])),
        ("an entry that cannot be applied ends every server that has it", header => AppendTo(header, EntryKind.Clock, [1])),
        ("a member takes no part any more", header => new RemovalNotice(header)),
        ("a member's disk does not count any more", header => new DiskRefused(header, new DiskId(7))),
        ("another server leads", header => new TimeoutNow(header)),
    ];

    [Fact]
    public async Task Forged_server_messages_change_nothing()
    {
        using var cluster = await Support.Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.PutAsync("key", "before");
        var before = await client.SettledAsync();

        var port = 1;
        foreach (var (effect, forge) in Attacks)
            foreach (var id in cluster.Ids)
                await ForgeAsync(cluster, id, port++, effect, forge, (await client.SettledAsync()).Term);

        await client.Keys.PutAsync("key", "after");
        var after = await client.SettledAsync();
        Assert.Equal(before.Servers.Select(server => server.Address), after.Servers.Select(server => server.Address));
        Assert.All(after.Servers, server => Assert.Empty(server.Status!.Problems));
        await AssertSoundAsync(cluster);
        await cluster.StartAsync(cluster.Ids);
        Assert.Equal("after", (await client.Keys.GetAsync("key"))?.ValueText);
    }

    [Fact]
    public async Task A_client_cannot_use_the_sequence_numbers_of_another_session()
    {
        using var server = new OneServer();
        using var node = await server.StartAsync();
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("key", "first");
        using var stranger = await Stranger.WithHandshakeAsync(server.Port);
        var session = await stranger.BecomeClientAsync("demo");

        // A session has the index of the entry that registered it, and the client's next command has the number 2.
        var last = (await client.Raft.StatusAsync(Patience.Limit)).Servers.Single().Status!.LastIndex.Value;
        var batch = 0;
        foreach (var token in new[] { SessionToken.None, new SessionToken(1, 2) })
            for (var index = 1L; index <= last; index++)
            {
                await stranger.TellAsync(session, RaftPayload.Of(new SendCommands(
                    ++batch, CommandBatch.Encode(new SessionId(index, token), default, [new Command(new SequenceNumber(2), Stolen)]))));
                await stranger.AnsweredAsync();
            }

        var second = await client.Keys.PutAsync("key", "second");

        Assert.Equal("second", (await client.Keys.GetAsync("key"))?.ValueText);
        Assert.Equal(2, second.Version);
        Assert.Null(await client.Keys.GetAsync("stolen"));
        Assert.True(node.IsRunning);
    }

    private static byte[] Stolen => Request.Put("stolen"u8, "value"u8);

    private static async Task ForgeAsync(
        Support.Cluster cluster, string server, int port, string effect, Func<MessageHeader, IPeerMessage> forge, Term term)
    {
        using var stranger = await Stranger.WithHandshakeAsync(cluster.PortOf(server), port);
        var names = cluster.Ids.Where(id => id != server).Append("nobody").ToArray();
        foreach (var name in names)
            await stranger.TellAsync(
                "/user/raft/server", RaftPayload.Of(forge(new MessageHeader(Cluster, Group, new ServerId(name), term))));

        // The server logs each attack, which proves that it arrived.
        foreach (var name in names)
            await cluster[server].ComplainsAsync($"ignoring messages from {name} at akka.tcp://stranger@127.0.0.1:{port}:");
        Assert.True(cluster[server].IsRunning, effect);
    }

    private static async Task AssertSoundAsync(Support.Cluster cluster)
    {
        foreach (var id in cluster.Ids)
        {
            await cluster.StopAsync(id);
            var ended = await EmbeddedTool.RunAsync("inspect", cluster.DataOf(id));
            Assert.True(ended.Status == 0, $"{ended.Out}{ended.Error}");
            Assert.DoesNotContain($"{Greatest}", ended.Out, StringComparison.Ordinal);
        }
    }

    private static AppendEntries AppendTo(MessageHeader header, EntryKind kind, byte[] payload)
    {
        var next = Next(header);
        var entry = LogEntry.Create(new EntryId(next.Term, new LogIndex(2)), kind, payload);
        return new AppendEntries(next, EntryAt(header, 1), LogSlice.Of(entry), new LogIndex(2), default);
    }

    private static MessageHeader Next(MessageHeader header) => header with { Term = new Term(header.Term.Value + 1) };

    private static EntryId EntryAt(MessageHeader header, long index) => new(header.Term, new LogIndex(index));
}
