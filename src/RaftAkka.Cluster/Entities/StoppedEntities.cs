using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Answers the commands that a stopped entity never got. Akka makes dead letters of them: of those in its
/// stash, of those in its mailbox, and of those that its shard sends until it learns of the stop.
/// </summary>
internal sealed class StoppedEntities : ActorlessRef, IExtension
{
    private readonly ConditionalWeakTable<IActorRef, Func<EntityException>> _reasons = [];

    private StoppedEntities(ExtendedActorSystem system) =>
        (Provider, Path) = (system.Provider, system.Provider.TempPath());

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider { get; }

    public static StoppedEntities Of(ActorSystem system) =>
        (StoppedEntities)system.RegisterExtension(new Registration());

    /// <summary>Sets the answer to an entity's dead letters, unless it has one.</summary>
    public void Add(IActorRef entity, Func<EntityException> reason) => _reasons.TryAdd(entity, reason);

    public void Remove(IActorRef entity) => _reasons.Remove(entity);

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is DeadLetter { Recipient: { } entity } letter
            && _reasons.TryGetValue(entity, out var reason)
            && CommandSender.IsCommand(letter.Message)
            && CommandSender.Of(letter.Message, letter.Sender, entity) is { } caller)
        {
            var hasStored = RequestProgress.HasStoredFor(caller.Actor);
            var failure = hasStored ? FailureAnswers.AfterEarlierWrite(reason()) : reason();
            caller.Actor.Tell(new Status.Failure(failure), entity);
        }
    }

    private sealed class Registration : ExtensionIdProvider<StoppedEntities>
    {
        public override StoppedEntities CreateExtension(ExtendedActorSystem system)
        {
            var stopped = new StoppedEntities(system);
            system.EventStream.Subscribe(stopped, typeof(DeadLetter));
            return stopped;
        }
    }
}
