using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Purging;

/// <summary>
/// Purges the data that was deleted before this object's first run. It purges one server after the other, so
/// that only one disk is busy at a time. A later run resumes an incomplete purge, and rewrites only what it
/// has to.
/// </summary>
/// <param name="raft">The cluster's client.</param>
/// <param name="journal">Its calls.</param>
internal sealed class JournalPurge(RaftClient raft, JournalClient journal)
{
    private const int PauseMillisecondsMax = 1000;

    private const string ViewAdvice =
        " A stopped instance confirms it soon after its next start. Until then, the servers keep the erased "
        + "ids for it. With an embedded journal, the running application can call "
        + "RaftPersistence.PurgeAsync.";

    // How long a server may go without responding, or without applying an entry.
    private readonly TimeSpan _timeout = ((IOrderingClient)raft).Timeout;

    private Start? _start;
    private Pass? _last;

    /// <summary>
    /// How long to wait for each of views, projections and messages; null for the client's timeout.
    /// </summary>
    public TimeSpan? Patience { get; init; }

    /// <exception cref="PurgeFailedException">Something may still have deleted data.</exception>
    public async Task RunAsync(Action<ServerId> onPurged, CancellationToken token)
    {
        var requested = _start?.LastOffset;
        _start ??= new Start(
            DateTime.UtcNow.Ticks,
            await journal.QueryIfKnownAsync(new ReadUnpurged(), token).ConfigureAwait(false),
            (await journal.GapsAsync(token).ConfigureAwait(false)).LastOffset);
        await PrepareAsync(journal, token).ConfigureAwait(false);

        // The servers come last, because they keep an erased id as long as a view or a message needs it.
        var removed = await RemovedCopy.FindAsync(raft, journal, token).ConfigureAwait(false);
        var patience = Patience ?? _timeout;
        var views = await journal.PurgeViewsAsync(patience, token, removed, requested).ConfigureAwait(false);

        // Check messages after projections, because a projection may send one while it handles an erased
        // event.
        var projections = await ProjectionHolders.ExplainAsync(journal, _start.LastOffset, patience, token)
            .ConfigureAwait(false);
        List<string> messages = _start.Erases is { Revision: > 0 }
            ? await MessageHolders.ExplainAsync(journal, patience, token).ConfigureAwait(false)
            : [];
        var leader = await FindLeaderAsync(token).ConfigureAwait(false);
        var pass = new Pass(leader.LastIndex, views is not [], messages is not [], projections.Count);
        _last = _last?.Next(pass) ?? pass;

        var (servers, haveAnswered) =
            await PurgeServersAsync(leader, _last.Through, onPurged, token).ConfigureAwait(false);
        if ((List<string>)[.. views, .. messages, .. projections, .. servers] is [_, ..] holders)
            throw new PurgeFailedException(
                $"The purge is incomplete. These may still have deleted data:\n{string.Join('\n', holders)}\n"
                + $"Purge again when that is resolved.{(pass.HasViews ? ViewAdvice : "")}")
            { LacksAnswer = pass.HasViews || !haveAnswered };

        if (_start.Erases is { Since: > 0 } erases)
            await journal.ExecuteAsync(new EndPurge(erases.Revision, _start.Time), token)
                .ConfigureAwait(false);
    }

    /// <summary>
    /// Removes from the state what erases have left behind, including erases under the earlier rules.
    /// </summary>
    public static async Task PrepareAsync(JournalClient journal, CancellationToken token)
    {
        await journal.AdoptRulesAsync(token).ConfigureAwait(false);
        await journal.FinishErasesAsync([], token).ConfigureAwait(false);

        // The removal of a view may have been interrupted.
        await journal.ReleaseEventsAsync(token).ConfigureAwait(false);
    }

    private async Task<(List<string> Problems, bool HaveAnswered)> PurgeServersAsync(
        ServerStatus leader, LogIndex through, Action<ServerId> onPurged, CancellationToken token)
    {
        var (problems, haveAnswered) = (new List<string>(), true);
        foreach (var member in leader.View.Members.OrderBy(member => member.Server == leader.Server))
        {
            var (problem, hasAnswered) = await PurgeAsync(member, through, token).ConfigureAwait(false);
            var cure = hasAnswered ? "" : " Start it. If it is gone for good, run "
                + $"'raftakka-journal member remove {member.Server.WithoutGeneration()}'.";
            if (problem is null) onPurged(member.Server);
            else problems.Add($"{member.Server}: {problem.TrimEnd('.')}.{cure}");
            haveAnswered &= hasAnswered;
        }

        // Check all servers again: a purged server may since have received files from an unpurged one. This
        // pass is quick if none has.
        if (problems.Count == 0)
            foreach (var member in leader.View.Members)
            {
                var (problem, _) = await PurgeAsync(member, through, token).ConfigureAwait(false);
                if (problem is not null) problems.Add($"{member.Server}: {problem.TrimEnd('.')}.");
            }

        problems.AddRange(leader.View.Withheld.Select(
            member => $"{member.Server}: {leader.Server} withholds its address; see its status."));

        // A member that joined meanwhile may have received the log before it was purged.
        problems.AddRange((await FindLeaderAsync(token).ConfigureAwait(false)).View.Roster
            .ExceptBy(leader.View.Roster.Select(member => member.Server), member => member.Server)
            .Select(member => $"{member.Server}: it has joined during the purge."));
        return (problems, haveAnswered);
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
        // Probe the server first: a failed connection is reported at once, without waiting for the timeout.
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

            // Append a log entry, because a server needs a new entry for each checkpoint.
            await journal.FinishErasesAsync([], token).ConfigureAwait(false);
            await Task.Delay(pause, token).ConfigureAwait(false);
        }
    }

    /// <summary>What the purge covers. <c>Erases</c> is null if the servers run 0.8.0.</summary>
    private sealed record Start(long Time, Unpurged? Erases, long LastOffset);

    /// <summary>
    /// The log index through which a run purges the servers, and which holders of erased data remain.
    /// </summary>
    private sealed record Pass(LogIndex Through, bool HasViews, bool HasMessages, int Projections)
    {
        // Advance Through only when a holder of erased data is gone, because a later index makes every server
        // rewrite its state again.
        public Pass Next(Pass now) =>
            (HasViews && !now.HasViews) || (HasMessages && !now.HasMessages) || now.Projections < Projections
                ? now
                : now with { Through = Through };
    }
}
