using Akka.Actor;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;
using RaftAkka.UserCode;

namespace RaftAkka.Digests;

/// <summary>Hashes one captured state on its own thread, and reports the digest to its parent.</summary>
internal sealed class DigestWorker : UntypedActor
{
    public static Props Props { get; } =
        Props.Create(() => new DigestWorker()).WithDispatcher(SnapshotWriter.Dispatcher);

    protected override void OnReceive(object message)
    {
        if (message is not HashState job)
        {
            Unhandled(message);
            return;
        }

        var digest = Hash(job);
        var duration = Context.System.Scheduler.MonotonicClock - job.Since;
        Context.Parent.Tell(new DigestComputed(job.Ask, digest, duration));
        Context.Stop(Self);
    }

    private static Digest Hash(HashState job)
    {
        try
        {
            using (job.State) return DigestStream.Of(job.State, job.Format, job.IsCanonical);
        }
        catch (Exception e)
        {
            return Digest.None($"its state machine could not write its state ({UserFailure.Describe(e)})");
        }
    }
}
