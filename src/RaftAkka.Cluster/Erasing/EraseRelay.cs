using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Erasing;

/// <summary>
/// Lets an erase from code wait until its entity has restarted on whichever node it runs. Every node also
/// hears of the erase from the journal, so a node that does not answer is left to that.
/// </summary>
/// <remarks>
/// The request and its answer are the persistence id as a string, which needs no serializer of ours.
/// </remarks>
internal sealed class EraseRelay(EraseWatch watch) : UntypedActor
{
    private const string Name = "raft-erases";

    private static readonly TimeSpan Timeout = EraseWatch.RestartTimeout + TimeSpan.FromSeconds(1);

    public static void Start(ExtendedActorSystem system, EraseWatch watch)
    {
        system.SystemActorOf(Props.Create(() => new EraseRelay(watch)).WithDeploy(Deploy.Local), Name);
        watch.RestartOnOtherNodes = id =>
            Task.WhenAll(OtherNodes(system).Select(node => AskAsync(system, node, id)));
    }

    protected override void OnReceive(object message)
    {
        if (message is string id)
            watch.RestartAsync(id, EraseWatch.RestartTimeout, CancellationToken.None)
                .PipeTo(Sender, success: () => id, failure: _ => id);
        else Unhandled(message);
    }

    private static IEnumerable<Address> OtherNodes(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var state = cluster.State;
        return state.Members.Except(state.Unreachable)
            .Where(member => member.Status != MemberStatus.Down && member.Address != cluster.SelfAddress)
            .Select(member => member.Address);
    }

    private static async Task AskAsync(ActorSystem system, Address node, string id)
    {
        try
        {
            // A node of 0.4.0 lacks the actor, and says so at once.
            var relay = await system.ActorSelection(new RootActorPath(node) / "system" / Name)
                .ResolveOne(Timeout).ConfigureAwait(false);
            await relay.Ask<string>(id, Timeout).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ActorNotFoundException or AskTimeoutException)
        {
            return;
        }
    }
}
