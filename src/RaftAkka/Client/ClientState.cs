using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>The services that the client's actor offers to its states.</summary>
internal interface IClientFrame
{
    /// <summary>The sender of the message that is being handled.</summary>
    IActorRef Sender { get; }

    /// <summary>Asks for a <see cref="Terminated"/> when an actor in this process stops.</summary>
    void Watch(IActorRef actor);

    /// <summary>Changes the state.</summary>
    void Enter(ClientState state);

    /// <summary>Handles a message whose handling does not depend on the state.</summary>
    void ReceiveInEveryState(object message);
}

/// <summary>
/// A state of a client, <see cref="Searching"/> for a leader or <see cref="Serving"/> calls through one, with its handlers.
/// </summary>
internal abstract class ClientState(ClientParts parts)
{
    protected ClientParts Parts => parts;

    protected ClientContext Context => parts.Context;

    protected IActorRef Sender => parts.Frame.Sender;

    public abstract void Receive(object message);

    /// <summary>Starts the state's work. Called after the client has entered the state.</summary>
    public abstract void Begin();

    /// <summary>Called when the client may have accepted new calls.</summary>
    public virtual void OnCallsAccepted()
    {
    }

    protected void LearnView(ClusterView view) => Context.Map.Learn(view, parts.KnownServers.ServerOf(Sender));

    /// <summary>Handles a server's refusal of a request.</summary>
    protected void HandleRefusal(BatchRefused refused)
    {
        parts.Error.Set(refused.Facts.Length > 0
            ? refused.Facts
            : $"{parts.KnownServers.ServerOf(Sender)} refused it: {refused.Reason}");
        if (refused.Reason == RefusalReason.NotPermitted && parts.Session.TryEndRegistration(refused))
        {
            parts.Calls.DenyWaitingCommands(refused.Facts);
            return;
        }

        if (parts.Polls.TryHandleRefusal(refused)) return;

        var isBusy = !ShowsNoLeader(refused);
        if (!parts.Session.TryHandleRefusal(refused, isBusy)) parts.Batches.OnRefused(refused, isBusy);
    }

    protected static bool ShowsNoLeader(BatchRefused refused) =>
        refused.Reason is RefusalReason.NotLeader or RefusalReason.LeadershipLost;
}
