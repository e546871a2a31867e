using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Formats;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>
/// The sender of an <c>Ask</c> does not know its actor system, so only its serializer can add the address.
/// Without that, the path means another <c>Ask</c> at each instance. The first instance has the only shard.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ActorReferenceTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private IActorRef? _ofAnswer;

    [Fact]
    public async Task A_reference_in_a_command_query_answer_or_message_means_its_own_instance()
    {
        await using var first = await StartAsync(_folder["data"]);
        (_ofAnswer, var answersAsk) = BeginAsk(first);
        await first.ClientOf<Board>().QueryAsync("a", new GetPinned(ActorRefs.Nobody));
        await using var second = await StartAsync(directory: null);
        var boards = second.ClientOf<Board>();
        var (ofCommand, commandsAsk) = BeginAsk(second);
        var (ofQuery, querysAsk) = BeginAsk(second);
        var (ofMessage, messagesAsk) = BeginAsk(second);

        await boards.ExecuteAsync("a", new Greet(ofCommand));
        var answer = await boards.QueryAsync("a", new GetPinned(ofQuery));
        answer.Actor.Tell("answer");
        await boards.ExecuteAsync("a", new GreetLater(ofMessage));
        await first.Kit.RunRemindersAsync();

        Assert.Equal(
            ["command", "query", "answer", "message"],
            await Task.WhenAll(commandsAsk, querysAsk, answersAsk, messagesAsk));
    }

    // The journal has the fingerprints of earlier releases.
    [Fact]
    public async Task A_fingerprint_has_no_address()
    {
        await using var first = await StartAsync(_folder["data"]);
        var (asker, _) = BeginAsk(first);
        var typed = TypedValueSerializer.Of((ExtendedActorSystem)first.System)!;
        var command = new Greet(asker);
        using var fields = new Packer();
        fields.Text(typed.Manifest(command)).Number(1).Text("")
            .Number(1).Text(typed.ShapeOf(command).Members.Single().StoredName)
            .Number(1).Bytes(Encoding.Unicode.GetBytes($"\"{asker.Path}\"")).Number(0);

        Assert.Equal(SHA256.HashData(fields.Written)[..16], Fingerprint.Of(command, typed));
    }

    // If this changes, SnapshotWriter has to add the address, too.
    [Fact]
    public void No_state_has_a_reference() =>
        Assert.Throws<InvalidOperationException>(
            () => ImmutableState.Require(typeof(Pinboard), new Pinboard().StateType, application: []));

    public void Dispose() => _folder.Dispose();

    private static (IActorRef Sender, Task<string> Answer) BeginAsk(AggregateApplication instance)
    {
        IActorRef? sender = null;
        var answer = instance.System.ActorOf(Props.Empty)
            .Ask<string>(asker => sender = asker, Patience.Limit, CancellationToken.None);
        return (sender!, answer);
    }

    private Task<AggregateApplication> StartAsync(string? directory) => AggregateApplication.StartAsync(
        cluster =>
        {
            cluster.Servers.Add(_server);
            if (directory is not null) (cluster.DataDirectory, cluster.Address) = (directory, _server);
        },
        services => services.AddSingleton<Func<IActorRef>>(() => _ofAnswer!).AddAggregate<Board>(
            "board", options => (options.Shards, options.CallTimeout) = (1, Patience.Limit)));

    internal sealed record Greet(IActorRef Actor) : ICommand;

    internal sealed record GreetLater(IActorRef Actor) : ICommand;

    internal sealed record GetPinned(IActorRef Actor) : IQuery<Pinned>;

    internal sealed record Pinned(IActorRef Actor);

    private sealed class Board : Aggregate<Seats>
    {
        public Board(Func<IActorRef> pinned) : base(new Seats([]))
        {
            Handle<Greet>((_, greet) =>
            {
                greet.Actor.Tell("command");
                return NoChanges;
            });
            Handle<GreetLater>((_, greet) => Send(Recipient.Entity("board", "b"), new Pinned(greet.Actor)));
            HandleQuery<GetPinned, Pinned>((_, query) =>
            {
                query.Actor.Tell("query");
                return new Pinned(pinned());
            });
            HandleMessage<Pinned>((_, message) =>
            {
                message.Actor.Tell("message");
                return NoChanges;
            });
        }

        protected override Seats Apply(Seats state, object stored) => state;
    }

    private sealed class Pinboard() : Aggregate<Pinned>(new Pinned(ActorRefs.Nobody))
    {
        protected override Pinned Apply(Pinned state, object stored) => state;
    }
}
