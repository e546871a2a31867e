using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Healing;

/// <summary>
/// The membership changes that a leader makes without an operator, under the <see cref="HealingRules"/>: it
/// admits an <see cref="Applicant"/>, lets a spare take over, and gives a founding id to an older cluster
/// that has none.
/// </summary>
internal sealed class Autopilot(
    ServerContext server, Members members, Followers followers, MembershipChanges changes)
{
    private static readonly TimeSpan AdviseRemovalAfter = TimeSpan.FromSeconds(10);

    private ServerId[] _silentVoters = [];
    private TimeSpan _lastBeat = server.Now;
    private TimeSpan _awakeSince = server.Now;

    // A spare has caught up if it has what was committed an election timeout ago.
    private (TimeSpan At, LogIndex Now, LogIndex Before) _commits = (server.Now, server.State.Log.Last.Index,
        server.State.Log.Last.Index);

    /// <summary>Whether the configuration is committed, and no membership change is in progress.</summary>
    public bool IsSettled =>
        server.State.HasCommittedInTerm && members is { IsCommitted: true, Current.IsJoint: false };

    /// <summary>The voters that stay silent, and that no spare is going to replace.</summary>
    public IEnumerable<string> Problems => _silentVoters.Select(ServerProblems.SilentVoterStillCounts);

    private TimeSpan AnswerTimeout => server.Settings.ElectionTimeoutMax + server.Pace.Allowance;

    /// <summary>Starts the change that an applicant requests, if it may. Call only while settled.</summary>
    /// <param name="ask">The applicant's message.</param>
    /// <param name="seat">The member at its address; null if there is none.</param>
    /// <returns>What prevents the change; empty if nothing does.</returns>
    public string Admit(AskToJoin ask, Member? seat)
    {
        if (seat is { Role: not MemberRole.Learner } && !server.Settings.Heals)
            return $"raft.healing.enabled is off on {server.Id}";

        var name = seat is not null && ask.Request?.HasDerivedId != false ? seat.Id : ask.Header.Sender;
        if (members.Current.Members.FirstOrDefault(
                one => one != seat && Generations.AreOfOneServer(one.Id, name)) is { } namesake)
            return $"the member {namesake.Id} at {namesake.Address} has its name";
        if (Obstacle(seat) is { } obstacle) return obstacle;
        if (ask.Request is not { } request || !server.Rules.IsCurrent(request.MembersIndex, members.Index)
            || !HealingRules.IsNewDisk(request.Disk, seat))
            return "";

        var admission = HealingRules.Admission(
            members.Current, seat, new Member(name, ask.Address, Disk: request.Disk), request.IsSpare);

        // Commit the members' address changes, too. The applicant takes the addresses from the log, which may
        // still assign the applicant's address to another member.
        var refusal = changes.TryChange([.. members.Moves, .. admission]);
        if (seat is not null && refusal.Length == 0)
            server.Events.Replaces(seat.Id, admission[^1].Id, "the server there has lost its log");
        return refusal;
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        // Measure silence anew after a pause of this process, during which it could not hear anyone.
        var now = server.Now;
        if (now - _lastBeat >= AnswerTimeout) _awakeSince = now;
        _lastBeat = now;
        if (now - _commits.At >= server.Settings.ElectionTimeoutMax)
            _commits = (now, server.State.CommitIndex, _commits.Now);
        ReportSilentVoters();
        if (!IsSettled || members.Index == LogIndex.Zero) return;

        if (members.Current.Founding == FoundingId.None && server.Parts.Start.NewFounding != FoundingId.None
            && members.Current.Members.All(member => HasReported(member.Id)))
            changes.Append(members.Current.WithFounding(server.Parts.Start.NewFounding));
        else if (server.Settings.Heals && FindSpare() is { } spare) TakeOver(spare);
    }

    private void ReportSilentVoters()
    {
        var before = _silentVoters;
        _silentVoters = [];
        if (server.Now - _awakeSince < AdviseRemovalAfter) return;

        foreach (var follower in followers.All)
        {
            if (server.Now - follower.LastHeard < AdviseRemovalAfter
                || !members.Current.IsVoter(follower.Peer)
                || (server.Settings.Heals && FindSpare() is not null))
                continue;

            _silentVoters = [.. _silentVoters, follower.Peer];
            if (!before.Contains(follower.Peer))
                server.Events.Warn(LogId.VoterSilent, ServerProblems.SilentVoterStillCounts(follower.Peer));
        }
    }

    private ServerId? FindSpare()
    {
        foreach (var follower in followers.All)
            if (follower.Report is { IsSpare: true } && follower.Match >= _commits.Before
                && members.Current.Find(follower.Peer)?.Role == MemberRole.Replica
                && HealthOf(follower.Peer).IsSound)
                return follower.Peer;
        return null;
    }

    private void TakeOver(ServerId spare)
    {
        var silent = members.Current.Members.FirstOrDefault(member =>
            HealingRules.NeedsSpare(member)
            && HealthOf(member.Id).Silence >= server.Settings.SpareAfter
            && server.Now - _awakeSince >= server.Settings.SpareAfter && Obstacle(member) is null);
        if (silent is null) return;

        var silence = HealthOf(silent.Id).Silence;
        if (changes.TryChange(HealingRules.TakeOver(silent.Id, spare)) is "")
            server.Events.Replaces(silent.Id, spare, $"it has been silent for {silence.TotalSeconds:0} s");
    }

    private string? Obstacle(Member? seat) =>
        server.Rules.Obstacles(members.Current, seat, HealthOf).Select(obstacle => obstacle.Facts)
            .FirstOrDefault();

    private bool HasReported(ServerId id) => !followers.TryFind(id, out var follower) || follower.HasReported;

    private MemberHealth HealthOf(ServerId id)
    {
        if (!followers.TryFind(id, out var follower))
            return new(TimeSpan.Zero, Answers: true, IsSound: server.MachineHealth.Divergence is null);

        var silence = server.Now - follower.LastHeard;
        var answers = silence < AnswerTimeout;
        var isSound = answers
            && follower is { Report: not null, Doubt: null, Replica: not ReplicaState.Outvoted }
            && members.Current.Find(id)?.Disk != DiskId.RolledBack;
        return new MemberHealth(silence, answers, isSound);
    }
}
