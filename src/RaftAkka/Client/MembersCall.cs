using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Client;

/// <summary>A request for the cluster's members, for a change of them, or for a leadership transfer.</summary>
/// <param name="changes">The changes; an empty list only asks for the members.</param>
/// <param name="timeout">How long to try.</param>
internal sealed class MembersCall(IReadOnlyList<MemberChange> changes, TimeSpan timeout)
    : AdminCall<ClusterMembers>(timeout)
{
    private const int NotSent = 0, Sent = 1, Canceled = 2;

    private int _stage;

    public IReadOnlyList<MemberChange> Changes { get; } = changes;

    /// <summary>Whether this is a leadership transfer. The result then names the new leader.</summary>
    public bool IsTransfer { get; init; }

    /// <summary>The server to transfer leadership to; null for the best one.</summary>
    public ServerId? Target { get; init; }

    /// <summary>A server that has to catch up before the call ends.</summary>
    public ServerId? Awaited { get; init; }

    /// <summary>Gets the progress of the awaited server.</summary>
    public IProgress<ClusterMember>? Progress { get; set; }

    /// <summary>Marks the call as sent.</summary>
    /// <returns>False if the caller has canceled the call. It must then not be sent.</returns>
    public bool TryBeginSending() => Interlocked.CompareExchange(ref _stage, Sent, NotSent) != Canceled;

    protected override void Cancel(CancellationToken token)
    {
        var unknown = Interlocked.Exchange(ref _stage, Canceled) == Sent && (Changes.Count > 0 || IsTransfer);
        Fail(new CallCanceledException(
            unknown
                ? "The caller canceled the call after it had been sent: the change may have been made, or may still be made. It is "
                    + "not sent again. Look at the members."
                : "The caller canceled the call; it changed nothing.",
            unknown, token));
    }

    public override void Refuse(string reason) => Fail(
        IsTransfer ? new LeadershipNotTransferredException(reason)
        : Changes.Count == 0 ? new QueryFailedException(reason)
        : new MembersNotChangedException(null, reason));
}
