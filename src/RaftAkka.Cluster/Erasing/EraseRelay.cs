using Akka.Actor;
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
    public const string Name = "raft-erases";

    private static readonly TimeSpan Timeout = EraseWatch.RestartTimeout + TimeSpan.FromSeconds(1);

    public static void Start(ExtendedActorSystem system, EraseWatch watch)
    {
        system.SystemActorOf(Props.Create(() => new EraseRelay(watch)).WithDeploy(Deploy.Local), Name);
        watch.RestartOnOtherNodes = id => Task.WhenAll(OtherNodes.Ask(system, Name, id, Timeout));
    }

    protected override void OnReceive(object message)
    {
        if (message is string id)
            watch.RestartAsync(id, EraseWatch.RestartTimeout, CancellationToken.None)
                .PipeTo(Sender, success: () => id, failure: _ => id);
        else Unhandled(message);
    }
}
