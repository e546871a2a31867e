using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Projections;
using RaftAkka.Persistence.Entities;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Entities.Generated;

/// <summary>
/// A seed draws entities, their releases, and commands with their faults. The threads decide the rest.
/// <c>tests/campaigns/mutation/entities.sh</c> shows that a bug in each rule of entities fails this.
/// </summary>
public sealed class GeneratedEntityTests
{
    private const int Deploys = 4;
    private const int StepsPerDeploy = 12;

    [Theory, Numbers(1, 60, Part = 2)]
    public async Task The_state_is_a_fold_of_the_journal_and_each_command_and_message_counts_once(int seed)
    {
        using var folder = new TempFolder();

        // The other node stays at the first release, whose state lacks the later members.
        await using var other = new EntityNode(typed: LedgerRelease.All[0].TypedValues, hasJournal: false);
        var story = new Story(new Random(seed), folder.Path, other);
        for (var deploy = 0; deploy < Deploys; deploy++) await story.RunReleaseAsync();
    }

    private sealed record Deployment(LedgerRelease Release, EntityNode Node, IActorRef Near, IActorRef Far);

    private sealed class Story(Random random, string directory, EntityNode other)
    {
        private static readonly string[] Ids = ["a", "b", "c"];

        private readonly ConcurrentDictionary<string, bool> _tried = new();
        private readonly List<Exchange> _exchanges = [];
        private readonly List<Exchange> _withIds = [];

        private string Hocon => $$"""
            akka.persistence.journal.raft {
              {{ProjectingApplication.At(directory)}}
              event-adapters.failing = "{{typeof(FailingAdapter).AssemblyQualifiedName}}"
              event-adapter-bindings { "{{typeof(Unwritable).AssemblyQualifiedName}}" = failing }
            }
            """;

        public async Task RunReleaseAsync()
        {
            var release = Pick(LedgerRelease.All);
            var setups = Ids.ToDictionary(id => id, id => new LedgerSetup(id, random.Next(1, 8), _tried));
            await using var node = new EntityNode(Hocon, release.TypedValues);
            var region = TestRegion.Start(
                node.System, LedgerSetup.Region, id => release.PropsOf(setups[id]),
                HashCodeMessageExtractor.Create(1, message => (message as LedgerCommand)?.Id));
            var deployment = new Deployment(release, node, region, await other.ReachAsync(node, region));

            await CheckErrorStaysErrorAsync(deployment);
            for (var step = 0; step < StepsPerDeploy; step++)
            {
                await SendCommandsAsync(deployment, Pick(Ids));
                await RepeatCommandAsync(deployment);
                foreach (var id in Ids) await DeliverLettersAsync(deployment, id);
                await CheckAsync(deployment);
            }
        }

        private static async Task CheckErrorStaysErrorAsync(Deployment deployment)
        {
            var judge = new Judge(Ids[0]);
            Assert.True((await deployment.Near.AskEntityAsync<Outcome>(judge, Patience.Limit)).IsError);
            await Assert.ThrowsAsync<EntityException>(
                () => deployment.Far.AskEntityAsync<Outcome>(judge, Patience.Limit));
        }

        // The reminders' clock stands still, so the test repeats them in place of their back-off.
        private static async Task DeliverLettersAsync(Deployment deployment, string id)
        {
            var recipient = Recipient.Entity(LedgerSetup.Region, id);
            for (var round = 0; await deployment.Node.PendingAsync(recipient) is [_, ..] pending; round++)
            {
                Assert.True(round < 10, $"{pending[0]} is never acknowledged.");
                pending.Reverse();
                pending.ForEach(letter => deployment.Near.Tell(letter, ActorRefs.NoSender));
                await DescribeAsync(deployment, id);
            }
        }

        private static Task<string> DescribeAsync(Deployment deployment, string id) =>
            deployment.Near.AskEntityAsync<string>(new Describe(id), Patience.Limit);

        private async Task SendCommandsAsync(Deployment deployment, string id)
        {
            var isRemote = OneIn(3);
            var first = _exchanges.Count;
            for (var left = random.Next(1, 7); left > 0; left--)
            {
                var exchange = new Exchange(DrawPost(id), new Recorder(deployment.Node.System));
                _exchanges.Add(exchange);
                if (isRemote) _ = AskFromOtherNodeAsync(deployment, exchange);
                else if (OneIn(2)) SendWithId(deployment, exchange);
                else deployment.Near.Tell(exchange.Post, exchange.Replies);
                if (OneIn(10)) TestRegion.Passivate(deployment.Near, id);
            }

            foreach (var exchange in _exchanges[first..]) await exchange.Replies.FirstAsync();

            // A failed write stops the entity. This makes the region keep what follows for the next one.
            if (_exchanges[first..].Exists(one => one.Post.Fault == CommandFault.WriteFails))
                TestRegion.Passivate(deployment.Near, id);
        }

        // One attempt, so that the commands keep their order.
        private void SendWithId(Deployment deployment, Exchange exchange)
        {
            var post = exchange.Post;
            _withIds.Add(exchange);
            deployment.Near.Tell(
                new ShardingEnvelope(post.Id, new CommandWithId(post.Token, post)), exchange.Replies);
        }

        // Whatever its handler does this time, a stored command gets the state, and changes nothing.
        private async Task RepeatCommandAsync(Deployment deployment)
        {
            var stored = _withIds.Where(one => one.Replies.Messages.First() is IBook).ToArray();
            var choice = random.Next();
            var fault = Pick<CommandFault>();
            if (stored is [] || fault == CommandFault.WriteFails) return;

            var post = stored[choice % stored.Length].Post with { Fault = fault };
            await deployment.Near.AskEntityAsync<IBook>(post, new(post.Token), Patience.Limit);
        }

        private static Task AskFromOtherNodeAsync(Deployment deployment, Exchange exchange) =>
            deployment.Far.AskEntityAsync<object>(exchange.Post, Patience.Limit)
                .PipeTo(exchange.Replies, failure: cause => new Status.Failure(cause.GetBaseException()));

        private async Task CheckAsync(Deployment deployment)
        {
            var journals = new Dictionary<string, IReadOnlyList<EventEnvelope>>();
            foreach (var id in Ids) journals[id] = await deployment.Node.EventsAsync(id);
            var model = new LedgerModel(journals);
            foreach (var id in Ids)
            {
                Assert.Equal(model.Fold(id, deployment.Release.Weight), await DescribeAsync(deployment, id));
                model.CheckOrder(id, _exchanges.Select(one => one.Post));
                model.CheckBehaviours(id);
            }

            _exchanges.ForEach(model.Check);
        }

        private Post DrawPost(string id)
        {
            var token = $"p{_exchanges.Count}";
            var letter = new Letter(Pick(Ids), $"{token}-letter", Awaits: OneIn(2), Pick<MessageFault>());
            return new Post(
                id, token, Events: random.Next(1, 4), Pick<Route>(),
                OneIn(3) ? Pick<CommandFault>() : CommandFault.None, CallbackAwaits: OneIn(3),
                SwitchesBehaviour: OneIn(4), OneIn(3) ? letter : null);
        }

        private bool OneIn(int cases) => random.Next(cases) == 0;

        private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];

        private T Pick<T>() where T : struct, Enum => Pick(Enum.GetValues<T>());
    }
}
