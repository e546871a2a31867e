using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;

namespace RaftAkka.Server.Reads;

/// <summary>Waits for one <see cref="LocalBarrier"/>. Its members must neither block nor throw.</summary>
internal interface IBarrierWaiter
{
    /// <summary>The barrier covers everything that was committed before this call.</summary>
    void OnBegin();

    /// <summary>Runs on the server's thread. A server that stops or hangs may never call it.</summary>
    /// <param name="hasPassed">False if the server has refused, such as without a leader.</param>
    void OnEnd(bool hasPassed);
}

/// <summary>
/// One <see cref="ValidatedQueries.Barrier"/> of code that shares a process with its server, and keeps data
/// current from what that server's machine applies.
/// </summary>
internal sealed class LocalBarrier(IActorRefProvider provider, ICanTell server, IBarrierWaiter waiter)
    : ActorlessRef
{
    public override IActorRefProvider Provider => provider;

    public override ActorPath Path => field ??= provider.TempPath();

    public void Send()
    {
        waiter.OnBegin();
        server.Tell(ValidatedQueries.Barrier, this);
    }

    /// <summary>Call it in place of the machine's answer, if the read index is applied.</summary>
    public void Pass() => waiter.OnEnd(hasPassed: true);

    protected override void TellInternal(object message, IActorRef sender) =>
        waiter.OnEnd(hasPassed: message is QueriesAnswered);
}
