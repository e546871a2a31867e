using System.Runtime.CompilerServices;
using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.AkkaInternals;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Sends an entity's replies in the order in which it has made them, although some wait for the journal. It
/// outlives the entity's restarts and its stop. It is thread-safe.
/// </summary>
internal sealed class ReplyOrder(IActorRef entity)
{
    private static readonly ConditionalWeakTable<IActorRef, ReplyOrder> ByEntity = [];

    private readonly Lock _sending = new();
    private readonly Dictionary<IActorRef, int> _unsentByCaller = [];
    private ConditionalWeakTable<IActorRef, IActorRef>? _proxies;

    /// <summary>Ends when all replies up to now have left.</summary>
    public Task Sent { get; private set; } = Task.CompletedTask;

    /// <summary>Set from a call of <c>Store</c> until its outcome, which comes after the handler.</summary>
    public bool AwaitsWrite { get; set; }

    /// <summary>Lets the present handler's answers leave, unless they wait for a write.</summary>
    public Action? ReleaseHeld { get; set; }

    public static ReplyOrder Of(IActorRef entity) => ByEntity.GetValue(entity, one => new ReplyOrder(one));

    public void Send(IActorRef caller, object reply)
    {
        if (Sent.IsCompleted) caller.Tell(reply, entity);
        else SendLater(caller, Task.FromResult(reply));
    }

    /// <summary>A canceled task sends nothing.</summary>
    public void SendLater(IActorRef caller, Task<object> reply) => Enqueue(caller, reply, entity);

    public bool HasUnsentFor(IActorRef caller)
    {
        lock (_sending) return _unsentByCaller.ContainsKey(caller);
    }

    /// <summary>A handler may answer its caller, and then tell it more, which must not come first.</summary>
    public IActorRef KeepOrderFor(IActorRef caller) =>
        ActorAccess.IsOfAkka(caller) ? new OrderedCaller(caller, this) : caller;

    /// <summary>The same, but one object for all messages of an actor, as Akka's reference is.</summary>
    public IActorRef LastingProxyOf(IActorRef caller) => (_proxies ??= []).GetValue(caller, KeepOrderFor);

    // A handler may wait for an Ask to its caller, so that must not wait for the handler's own held answer.
    private bool MustWait(IActorRef caller, IActorRef? sender)
    {
        var isAsk = sender is not null && ReplyAddress.IsOfAnyAsk(sender);
        if (isAsk && entity.Equals(CurrentActor.Self)) ReleaseHeld?.Invoke();
        return !(isAsk && AwaitsWrite) && HasUnsentFor(caller);
    }

    private async Task SendAsync(Task earlier, IActorRef caller, Task<object> reply, IActorRef? from)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            caller.Tell(await reply.ConfigureAwait(false), from);
        }
        finally
        {
            lock (_sending)
                if (--_unsentByCaller[caller] == 0) _unsentByCaller.Remove(caller);
        }
    }

    private void Enqueue(IActorRef caller, Task<object> reply, IActorRef? from)
    {
        lock (_sending)
        {
            _unsentByCaller[caller] = _unsentByCaller.GetValueOrDefault(caller) + 1;
            Sent = SendAsync(Sent, caller, reply, from);
        }
    }

    private sealed class OrderedCaller(IActorRef caller, ReplyOrder order) : SenderProxy(caller)
    {
        private readonly IActorRef _caller = caller;

        protected override void TellInternal(object message, IActorRef? sender)
        {
            if (order.MustWait(_caller, sender)) order.Enqueue(_caller, Task.FromResult(message), sender);
            else _caller.Tell(message, sender);
        }
    }
}
