using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Decides when a journal may adopt this release's feature level. The first command of that level prevents
/// a downgrade, and changes the rules for every client. So adoption waits until all members and all running
/// clients have this release, and until no member has <c>hold-feature-level</c> set.
/// </summary>
internal sealed class LevelAdoption(ServerContext server, Followers followers, Applier applier)
{
    private readonly TimeSpan _ledSince = server.Now;

    // Whether the journal was empty when this leader was elected. If so, the leader has heard from every
    // writer, so it does not wait for silent members or clients. Null while the state lags. A log with only
    // one entry counts as empty, because the first entry is never a command.
    private bool? _wasEmpty = server.State.Log.Last.Index.Value <= 1 ? true : null;

    /// <summary>Whether the state lacks entries of earlier terms, which may adopt the level.</summary>
    public bool IsStateBehind =>
        !ReadRule.KnowsCommitted(server.State.Log.Terms, applier.AppliedIndex, server.State.Term);

    // How long a new leader waits to hear from old clients. An idle client contacts its leader every 5 s.
    // After an election, it needs about as long again to notice the change and to find this server.
    private TimeSpan ListeningTime => server.Settings.ClientIdleTimeout / 2;

    /// <summary>Call with each heartbeat, and before a command enters the log.</summary>
    public void ObserveState()
    {
        if (_wasEmpty is null && server.Parts.Journal is { LastOffset: not null } journal && !IsStateBehind)
            _wasEmpty = !journal.IsWritten;
    }

    /// <summary>
    /// The feature level information for the leader's status; null if the machine is not a journal, or its
    /// state lags.
    /// </summary>
    /// <param name="oldClient">As <see cref="AskStatus.OldClient"/>.</param>
    public LevelStatus? StatusWith(string? oldClient)
    {
        if (server.Parts.Journal is not { } journal || IsStateBehind) return null;

        var level = server.Parts.FeatureLevel;
        var isAdopted = journal.FeatureLevelOfState >= level;
        return new LevelStatus(level, isAdopted, isAdopted ? "" : ObstacleTo(level, oldClient) ?? "");
    }

    /// <summary>
    /// Describes what blocks the adoption of a level, and what to do; null if nothing does.
    /// </summary>
    /// <param name="level">A level that the oldest supported release lacks.</param>
    /// <param name="oldClient">As <see cref="AskStatus.OldClient"/>.</param>
    public string? ObstacleTo(byte level, string? oldClient)
    {
        if (server.FeatureLevel < level) return HeldBy(server.Id);

        var members = followers.All.ToArray().Where(follower => !follower.IsBeingRemoved).ToArray();
        if (Array.Find(members, member => LevelOf(member) < level) is { Report: { } report } lower)
            return report.Release >= ReleaseLevel.Current
                ? HeldBy(lower.Peer)
                : $"{lower.Peer} has level {report.FeatureLevel}. Upgrade it";
        if (oldClient is not null)
            return $"a client at {oldClient} runs an earlier release. Upgrade that program, or stop it";
        if (_wasEmpty == true) return null;

        // An earlier leader may have heard from the silent member.
        var silent = Array.Find(members, member => LevelOf(member) is null);
        if (silent is not null && server.View.SharedLevel < level)
            return $"{silent.Peer} does not answer, so its level is unknown. Start it with this version, or "
                + "remove it";

        var rest = _ledSince + ListeningTime - server.Now;
        return rest > TimeSpan.Zero
            ? $"{server.Id} is a new leader, and listens for clients of an earlier release for another "
                + $"{Math.Ceiling(rest.TotalSeconds)} s"
            : null;
    }

    // A follower reports 0 until its state machine exists.
    private static byte? LevelOf(PeerProgress member) =>
        member.Report is { FeatureLevel: > 0 and var level } ? level : null;

    private static string HeldBy(ServerId member) =>
        $"{member} holds it back. Once you need no downgrade, remove hold-feature-level from every server";
}
