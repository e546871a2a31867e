using Akka.Actor;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Lets an erase learn the persistence id of a sharded entity. It asks all nodes, and the one that runs the
/// entity knows the id.
/// </summary>
/// <remarks>The request is the recipient as a string. The answer is the id, or the empty string.</remarks>
internal sealed class EntityIdRelay(LocalEntities entities) : UntypedActor
{
    private const string Name = "raft-entity-ids";

    private static readonly TimeSpan Timeout = LocalEntities.Timeout + TimeSpan.FromSeconds(1);

    public static EntityIdQuery Start(ExtendedActorSystem system, LocalEntities entities)
    {
        if (system.Settings.HasCluster)
            system.SystemActorOf(
                Props.Create(() => new EntityIdRelay(entities)).WithDeploy(Deploy.Local), Name);
        return (entity, token) => AskAllNodesAsync(system, entities, entity.ToString(), token);
    }

    protected override void OnReceive(object message)
    {
        if (message is string recipient)
            entities.FindIdAsync(Recipient.Parse(recipient))
                .PipeTo(Sender, success: id => id ?? "", failure: _ => "");
        else Unhandled(message);
    }

    private static async Task<string?> AskAllNodesAsync(
        ActorSystem system, LocalEntities entities, string recipient, CancellationToken token)
    {
        var answers = OtherNodes.Ask(system, Name, recipient, Timeout);
        answers.Add(entities.FindIdAsync(Recipient.Parse(recipient)));
        await foreach (var answer in Task.WhenEach(answers).WithCancellation(token).ConfigureAwait(false))
            if (await answer.ConfigureAwait(false) is { Length: > 0 } id) return id;

        return null;
    }
}
