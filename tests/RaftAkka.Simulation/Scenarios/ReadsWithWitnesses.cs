using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Settings;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>What linearizable reads at the leader cost, in messages and in time.</summary>
public sealed class ReadsWithWitnesses
{
    private const int Reads = 20;

    private readonly Traffic _wire = new();
    private Story _story = null!;
    private KeyValueUser _ann = null!;

    [Theory]
    [InlineData(1, 0), InlineData(2, 1), InlineData(3, 1), InlineData(4, 2), InlineData(5, 2)]
    public void A_read_asks_just_enough_followers_and_needs_no_round(int servers, int witnesses)
    {
        Begin(servers);

        Repeat.Times(Reads, _ => Gets());

        Assert.Equal(Reads, _wire.Count<SendQueries>());
        Assert.Equal(Reads * witnesses, _wire.Count<AskTerm>());
        Assert.Equal(0, _wire.NewRounds);
        _story.EndsWell();
    }

    [Fact]
    public void A_paused_witness_delays_one_read_by_milliseconds()
    {
        Begin(servers: 3);
        Gets();
        _story.World[_wire.LastWitness].Host!.Pause();

        var times = Enumerable.Range(0, Reads).Select(_ => Gets()).ToList();

        Assert.InRange(times[0], Witnesses.Grace, TimeSpan.FromMilliseconds(25));
        Assert.Equal(1 + Reads + 1, _wire.Count<SendQueries>());
        Assert.Equal(1, _wire.NewRounds);
        _story.EndsWell();
    }

    [Fact]
    public void A_client_that_reaches_only_the_leader_sends_each_read_once()
    {
        Begin(servers: 3);
        foreach (var follower in _story.Followers) _story.World.Network.CutBothWays(follower.Name, "ann");
        Repeat.Times(2, _ => Gets());   // The client gives up each follower.
        _wire.Clear();

        Repeat.Times(Reads, _ => GetsAfter(Story.Second / 2));

        Assert.Equal(Reads, _wire.Count<SendQueries>());
        _story.EndsWell();
    }

    [Fact]
    public void Witnesses_of_a_later_term_do_not_confirm_a_deposed_leader()
    {
        Begin(servers: 3);
        var deposed = _story.Leader;
        _story.World.MissingNotices.Add("ann");
        _story.Isolate(deposed);
        foreach (var follower in _story.Followers) follower.NoticeLostConnection(deposed.Host!.Address);
        _story.RunUntil(() => _story.World.Leader is { } next && next != deposed, "another server leads");
        _story.Puts("writer", "k");

        Gets();

        Assert.Contains(_wire.All<BatchResults>(), answer => answer.Quorum?.Leader == deposed.Id);
        _story.EndsWell();
    }

    [Fact]
    public void Servers_with_leases_get_no_question()
    {
        Begin(servers: 3, new WorldSettings().Node with { Reads = ReadMode.Lease });

        Repeat.Times(Reads, _ => Gets());

        Assert.Equal(0, _wire.Count<AskTerm>());
    }

    private void Begin(int servers, RaftNodeSettings? node = null)
    {
        _story = new Story(servers, breakage: _wire, node: node);
        _story.World.StartServers();
        _story.Puts("writer", "k");
        var client = _story.World.AddClient("ann", ReadFrom.Leader);
        _ann = new KeyValueUser(_story.World, _story.History, client, process: 99);
        Repeat.Times(_story.World.Settings.Client.ReadsBeforeWitnesses, _ => Gets());
        GetsAfter(Story.Second / 4);
        _story.RunFor(Story.Second / 4);
        _wire.Clear();
    }

    private void GetsAfter(TimeSpan pause)
    {
        _story.RunFor(pause);
        Gets();
    }

    private TimeSpan Gets()
    {
        var began = _story.World.Loop.Now;
        _ann.Get("k");
        _story.RunUntil(() => !_ann.IsWaiting, "ann hears of the get");
        Assert.Equal(Outcome.Known, _ann.LastOutcome);
        return _story.World.Loop.Now - began;
    }

    private sealed class Traffic : Breakage
    {
        private readonly List<object> _arrived = [];
        private ReadRound _earlierRound;

        public ServerId LastWitness => _arrived.OfType<TermReply>().Last().Server;

        public int NewRounds => Rounds.Where(round => round > _earlierRound).Distinct().Count();

        private IEnumerable<ReadRound> Rounds => _arrived.OfType<AppendEntries>().Select(one => one.Round);

        public IEnumerable<T> All<T>() => _arrived.OfType<T>();

        public int Count<T>() => All<T>().Count();

        public void Clear()
        {
            _earlierRound = Rounds.Append(_earlierRound).Max();
            _arrived.Clear();
        }

        public override object Arriving(
            World world, Host to, object message, IActorRef receiver, IActorRef sender)
        {
            _arrived.Add(message);
            return message;
        }
    }
}
