using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>Some servers may still have deleted data. The message names them. It is safe to repeat.</summary>
public sealed class PurgeFailedException(string message) : Exception(message)
{
    /// <summary>Whether one of them did not answer.</summary>
    internal bool LacksAnswer { get; init; }
}

/// <summary>Purges one server after the other, so that only one disk is busy at a time.</summary>
/// <param name="raft">The cluster's client.</param>
/// <param name="journal">Its calls.</param>
internal sealed class JournalPurge(RaftClient raft, JournalClient journal)
{
    private const int PauseMillisecondsMax = 1000;

    private const string ViewAdvice =
        " A stopped instance confirms it soon after its next start. Until then, the servers keep the erased "
        + "ids for it. With an embedded journal, the running application can call "
        + "RaftPersistence.PurgeAsync.";

    // How long a server may be silent, or apply no entry.
    private readonly TimeSpan _timeout = ((IOrderingClient)raft).Timeout;

    /// <summary>False if no copy of a view can run, so that only their earlier reports count.</summary>
    public bool AwaitsViews { get; init; } = true;

    /// <exception cref="PurgeFailedException">A server is not purged.</exception>
    public async Task RunAsync(Action<ServerId> onPurged, CancellationToken token)
    {
        await PrepareAsync(journal, token).ConfigureAwait(false);

        // The views come first, because the servers have the erased ids until the copies have read them.
        var removed = await RemovedCopy.FindAsync(raft, journal, token).ConfigureAwait(false);
        var patience = AwaitsViews ? _timeout : TimeSpan.Zero;
        var problems = await journal.PurgeViewsAsync(patience, token, removed).ConfigureAwait(false);
        var lacksAnswer = problems.Count > 0;
        var (holders, advice) = lacksAnswer ? ("servers or views", ViewAdvice) : ("servers", "");
        var leader = await FindLeaderAsync(token).ConfigureAwait(false);
        foreach (var member in leader.View.Members.OrderBy(member => member.Server == leader.Server))
        {
            var (problem, hasAnswered) =
                await PurgeAsync(member, leader.LastIndex, token).ConfigureAwait(false);
            if (problem is null) onPurged(member.Server);
            else problems.Add($"{member.Server}: {problem.TrimEnd('.')}.");
            lacksAnswer |= !hasAnswered;
        }

        // A purged server may since have got the files of one that was not. It is quick if none has.
        if (problems.Count == 0)
            foreach (var member in leader.View.Members)
            {
                var (problem, _) = await PurgeAsync(member, leader.LastIndex, token).ConfigureAwait(false);
                if (problem is not null) problems.Add($"{member.Server}: {problem.TrimEnd('.')}.");
            }

        problems.AddRange(leader.View.Withheld.Select(
            member => $"{member.Server}: {leader.Server} withholds its address; see its status."));

        // A new member may have got the log before it was purged.
        problems.AddRange((await FindLeaderAsync(token).ConfigureAwait(false)).View.Roster
            .ExceptBy(leader.View.Roster.Select(member => member.Server), member => member.Server)
            .Select(member => $"{member.Server}: it has joined during the purge."));
        if (problems.Count == 0) return;

        throw new PurgeFailedException(
            $"The purge is incomplete. These {holders} may still have deleted data:\n"
            + $"{string.Join('\n', problems)}\nPurge again when that is resolved.{advice}")
        { LacksAnswer = lacksAnswer };
    }

    /// <summary>Removes from the state what erases have left, also those by the earlier rules.</summary>
    public static async Task PrepareAsync(JournalClient journal, CancellationToken token)
    {
        await journal.AdoptRulesAsync(token).ConfigureAwait(false);
        await journal.FinishErasesAsync([], token).ConfigureAwait(false);

        // The removal of a view may have been interrupted.
        await journal.ReleaseEventsAsync(token).ConfigureAwait(false);
    }

    private async Task<ServerStatus> FindLeaderAsync(CancellationToken token)
    {
        var call = new StatusCall(_timeout) { Until = status => status.HasQuorum };
        var status = await raft.AskAsync(call, token).ConfigureAwait(false);
        return status.Servers.FirstOrDefault(server => server.Server == status.Leader)?.Status
            ?? throw new PurgeFailedException($"The purge is incomplete: {status}") { LacksAnswer = true };
    }

    private async Task<(string? Problem, bool HasAnswered)> PurgeAsync(
        MemberAddress member, LogIndex through, CancellationToken token)
    {
        // A connection that fails spares the wait for the timeout.
        MemberStatus? Of(ClusterStatus all) => all.Servers.FirstOrDefault(one => one.Server == member.Server);
        var probe = new StatusCall(_timeout)
        {
            Until = all => Of(all) is { IsReachable: true } or { DialFailure: not null },
        };
        var found = Of(await raft.AskAsync(probe, token).ConfigureAwait(false));
        if (found is { IsReachable: false }) return ($"{found.Problem}", false);

        var (applied, since) = (LogIndex.Zero, TimeProvider.System.GetTimestamp());
        for (var pause = 5; ; pause = Math.Min(pause + 5 + (pause / 4), PauseMillisecondsMax))
        {
            var call = new SnapshotCall(member.Address, _timeout) { PurgesThrough = through };
            try
            {
                if (await raft.AskAsync(call, token).ConfigureAwait(false) is var index && index > applied)
                    (applied, since) = (index, TimeProvider.System.GetTimestamp());
            }
            catch (SnapshotFailedException e)
            {
                return (call.Answer?.Problem ?? e.Message, call.Answer is not null);
            }

            if (call.Answer!.Server != member.Server) return ($"{call.Answer.Server} has its address", false);
            if (call.Answer.IsPurged is not { } isPurged) return ("its version has no purge", true);
            if (isPurged) return (null, true);
            if (TimeProvider.System.GetElapsedTime(since) > _timeout)
                return ($"it has applied no entry for {Units.Duration(_timeout)}", true);

            // Each checkpoint needs a new entry.
            await journal.FinishErasesAsync([], token).ConfigureAwait(false);
            await Task.Delay(pause, token).ConfigureAwait(false);
        }
    }
}
