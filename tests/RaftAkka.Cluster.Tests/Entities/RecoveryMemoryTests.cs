using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A lack of memory passes, so it is no reason to use an outdated snapshot.</summary>
[Collection(nameof(TwoNodes))]
public sealed class RecoveryMemoryTests(TwoNodes nodes)
{
    private static readonly ConcurrentDictionary<string, Step> FailingStepById = new();

    public enum Step { None, Apply, ReadEvent, ReadSnapshot }

    [Theory]
    [InlineData(Step.Apply, 2, true), InlineData(Step.ReadEvent, 2, true)]
    [InlineData(Step.ReadSnapshot, 1, true), InlineData(Step.ReadSnapshot, 1, false)]
    public async Task The_entity_is_unavailable_and_then_right(Step step, int version, bool isLabeled)
    {
        var entity = nodes.Start<Counter>(1);
        await entity.AskAsync(1);
        await entity.AskAsync(isLabeled ? "read" : "drop the label");
        FailingStepById[entity.Id] = step;

        entity.Deploy<Counter>(version);
        Assert.Equal(EntityFailure.Unavailable, (await entity.FailAsync("read")).Failure);

        FailingStepById[entity.Id] = Step.None;
        entity.Passivate();
        Assert.Equal(version, await entity.AskAsync("read"));
    }

    private static void Run(string id, Step step)
    {
        if (FailingStepById.GetValueOrDefault(id) == step)
            throw new AggregateException(new IOException(), new InsufficientMemoryException());
    }

    private sealed record Value(string Id, Step Reading, int Count)
    {
        [OnDeserialized]
        internal void OnRead(StreamingContext _) => Run(Id, Reading);
    }

    private sealed class Counter : PersistentEntity<Value>
    {
        public Counter(string id, int version) : base(id, new Value(id, Step.ReadSnapshot, 0))
        {
            StateVersion = version;
            IActorRef? caller = null;
            Command<int>(count => Store(new Value(id, Step.ReadEvent, count), state => state.Count));
            Command<SaveSnapshotFailure>(_ => caller.Tell("saved without a label"));
            Command<string>(text => text == "read", _ => Answer(State.Count));
            Command<string>(_ =>
            {
                caller = Sender;
                ((Eventsourced)this).SaveSnapshot(State);
            });
        }

        protected override int SnapshotInterval => 1;

        protected override int StateVersion { get; }

        protected override Value Apply(Value state, object stored)
        {
            Run(PersistenceId, Step.Apply);
            return state with { Count = state.Count + StateVersion };
        }
    }
}
