using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>
/// Retries a request at the current leader until its call has ended. It finds the leader from the servers'
/// status.
/// </summary>
internal abstract class LeaderRequest<TResult>(
    AdminCall<TResult> call, RaftClientSettings settings, IServers servers, string[] known)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly LeaderHints _hints = new(known);

    protected RaftClientSettings Settings => settings;

    /// <summary>Whether a leader may have received the request.</summary>
    protected bool WasSent { get; private set; }

    protected abstract object Request { get; }

    /// <summary>Handles the replies that are specific to this type of request.</summary>
    protected abstract void OnResult(object message);

    protected override void Begin()
    {
        foreach (var address in _hints.Addresses)
            Send(address, new AskStatus(settings.Cluster, settings.Group));
        RetryAfter(RetryInterval, Begin);
    }

    protected sealed override void OnAnswer(object message)
    {
        switch (message)
        {
            case ServerStatus status: OnStatus(status); break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: call.Refuse(refused.Reason); break;
            default: OnResult(message); break;
        }
    }

    protected string NoLeaderWithin(TimeSpan limit) =>
        $"No leader answered within {Units.Duration(limit)} ({_hints.Explain(Host.Dials, settings)}).";

    private void OnStatus(ServerStatus status)
    {
        _hints.LearnFrom(status.View);
        if (status.Role != ServerRole.Leader) return;

        if (status.IsOfOldRelease)
        {
            call.Refuse($"The leader {status.Server} runs a release before 0.8.0. {OldReleases.Advice}");
        }
        else if (status.View.Members.FirstOrDefault(member => member.Server == status.Server) is { } leader)
        {
            Send(leader.Address, Request);
            WasSent = true;
        }
    }
}
