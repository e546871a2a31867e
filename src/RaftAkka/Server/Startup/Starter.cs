using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Startup;

/// <summary>Collects the facts for the <see cref="StartRule"/>, and does what it decides.</summary>
internal sealed class Starter
{
    private readonly ServerContext _server;
    private readonly Members _members;
    private readonly Survey _survey;
    private readonly PeerSetting _peers;
    private readonly RestoreSetting _restore;
    private readonly FoundingPermit _permit;
    private readonly TargetListings? _listings;
    private readonly RestoreAttempts? _attempts;
    private readonly TargetNotice? _notice;

    public Starter(ServerContext server, Members members, Survey survey)
    {
        (_server, _members, _survey) = (server, members, survey);
        _peers = PeersOf(server.Settings, server.Parts.Start);
        _restore = RestoreOf(server.Settings);
        _permit = new FoundingPermit(server.Settings, server.Parts.Start.IsDeployed);
        Founding = new Founding(server, members, survey);
        OldCluster = new OldCluster(server);
        if (server.Parts.Start.Backups is not { } source) return;

        _listings = new TargetListings(server, source);
        _attempts = new RestoreAttempts(server, source);
        _notice = new TargetNotice(server, source);
    }

    public Founding Founding { get; }

    public OldCluster OldCluster { get; }

    /// <summary>The rule's decision for the present facts.</summary>
    public StartDecision Decision => _server.Rules.Start(Facts);

    public OwnLog Log =>
        _members.Index > LogIndex.Zero ? OwnLog.OfCluster
        : _server.State.Restored is not null ? OwnLog.Restored
        : _server.State.Log.Last.Index > LogIndex.Zero ? OwnLog.Other
        : OwnLog.Empty;

    /// <summary>The decision as text for the operator, if it is due to backups; otherwise null.</summary>
    public string? BackupStep => StepOf(Facts);

    /// <summary>What a server that waits for <c>init</c> tells the operator.</summary>
    public string InitStep => HasPermit
        ? StartTexts.WaitsForAllServers
        : StartTexts.WaitsForInit(StartTexts.InitCommandOf(_server.Settings))
            + $" {_permit.Advice(_server.CalendarTime)}".TrimEnd();

    /// <summary>Whether the servers or their application may bootstrap without an operator.</summary>
    public bool HasPermit => _permit.IsValid(_server.CalendarTime);

    /// <summary>
    /// A message that the server has kept its data and ignores <c>backup.restore</c>; otherwise null.
    /// </summary>
    public string? IgnoredRestore { get; private set; }

    private string Target => _server.Settings.BackupTarget!;

    private StartFacts Facts => new(_server.Id, Log, _peers)
    {
        IsSpare = _server.Settings.IsSpare,
        News = Founding.News,
        HasListened = Founding.HasListened,
        HasList = !_members.Current.IsEmpty,
        LacksPermit = _server.Settings.Servers.Count == 0 && !Founding.IsTold && !HasPermit,
        Answers = _survey.Discovered?.Select(_survey.AnswerOf).ToArray(),
        HearsOldCluster = OldCluster.Sender is not null,
        MustTellTarget = _notice?.IsDue == true,

        // Consider the target only before a bootstrap. A damaged log, or a log from the first release, has no
        // members either, but does not belong to a new cluster.
        Target = _listings is not null && _members.AwaitsBootstrap ? _listings.State : TargetState.NotSet,
        Siblings = _listings?.Last?.Siblings ?? [],
        Restore = _restore,
        IsSourceForeign = _attempts?.OtherSource is { } source
            && source.Value != _server.Settings.BackupSourceCluster,
        HasRestoreFailed = _attempts?.Failure is not null,
    };

    /// <summary>Call once the server has read its data.</summary>
    public void OnRecovered()
    {
        // Use the listed members despite raft.join: that setting guards against an empty start, but a restore
        // is the operator's instruction to bootstrap a cluster.
        if (Log == OwnLog.Restored && _server.Settings.Joins)
            _members.Assume(Members.ListedIn(_server.Settings));

        var backups = _server.Parts.Start.Backups;
        if (Log == OwnLog.Empty) backups?.OnEmptyStart();
        if (Log == OwnLog.OfCluster && _server.Settings.RestoresToPast && backups?.HasStartedEmpty != true)
            IgnoredRestore = StartTexts.KeepsItsData(_server.Settings);
    }

    /// <summary>Call regularly while the server looks for a cluster.</summary>
    /// <exception cref="InvalidOperationException">
    /// The start is refused, and no other server can reach this one, so waiting would not help.
    /// </exception>
    public void OnTick()
    {
        Founding.DropOutdatedList();
        ListTarget();

        var decision = Decision;
        if (decision.Action is not (StartAction.Restore or StartAction.Wait)) _attempts?.Discard();
        switch (decision)
        {
            case { Action: StartAction.Restore }: Restore(); break;
            case { Reason: StartReason.IsRestored }: Founding.OnInit(obstacle: null); break;
            case { Reason: StartReason.AwaitsInit } when _server.Settings.Founder == FounderKind.Servers
                && HasPermit:
                Founding.OnInit(obstacle: null);
                break;
            case { Reason: StartReason.TellsTarget }: _notice!.Advance(_members.Current); break;
            case { Action: StartAction.Refuse } when _peers == PeerSetting.Unreachable:
                throw new InvalidOperationException(BackupStep);
        }
    }

    public InitAnswer OnInit()
    {
        var decision = Decision;
        if (decision.Action == StartAction.Bootstrap || BackupStep?.TrimEnd('.') is not { } step)
            return Founding.OnInit(obstacle: null);

        // Refuse only once all servers have answered, because one of them may be restored, which is no reason
        // to refuse. A missing group is never final: it resolves itself when the node's other group has
        // caught up.
        var isFinal = decision is { Action: StartAction.Refuse, Reason: not StartReason.GroupIsMissing }
            && _survey.Discovered is not null && !_survey.Unanswered.Any();
        return Founding.OnInit(new InitAnswer(
            _server.Id, isFinal ? InitOutcome.Refused : InitOutcome.Waiting,
            char.ToLowerInvariant(step[0]) + step[1..]));
    }

    public void Stop() => _attempts?.Discard();

    private static PeerSetting PeersOf(RaftNodeSettings settings, ServerStart start) => settings switch
    {
        { Servers.Count: > 0 } =>
            new ServerList(settings.Servers).DnsNames.Count > 0 ? PeerSetting.Dns : PeerSetting.Servers,
        { Members: [{ Address: var own }] } when own == Addresses.Placeholder || Addresses.IsLoopback(own) =>
            PeerSetting.Unreachable,
        { Members: [_], Joins: false } when start is { Discover: not null, Damage: null } =>
            PeerSetting.OnlyItself,
        _ => PeerSetting.Members,
    };

    private static RestoreSetting RestoreOf(RaftNodeSettings settings) => settings switch
    {
        { BackupRestore: null } => RestoreSetting.Off,
        { Founder: FounderKind.RestoreOnly } => RestoreSetting.Required,
        { RestoresToPast: true } => RestoreSetting.Required,
        _ => RestoreSetting.IfBackedUp,
    };

    private string? StepOf(StartFacts facts) => _server.Rules.Start(facts).Reason switch
    {
        StartReason.IsRestored when _members.Current.IsEmpty => StartTexts.AwaitsFounders,
        StartReason.AwaitsAnswers => StartTexts.AwaitsFounders,
        StartReason.TellsTarget => StartTexts.Tells(Target, _notice?.Failure),
        StartReason.OldClusterRuns => StartTexts.OldClusterRuns(OldCluster.Sender!),
        StartReason.TargetIsUnknown => StartTexts.AreUnknown(_listings!.Failure ?? _attempts!.Progress),
        StartReason.HasOtherData => StartTexts.HasOtherData(Target),
        StartReason.GroupIsMissing => MissingGroup(facts),
        StartReason.RestoreIsOff => StartTexts.AreNotRestored(_server.Settings),
        StartReason.SourceIsForeign =>
            StartTexts.AreForeign(Target, _attempts!.OtherSource!.Value, _server.Settings),
        StartReason.AwaitsFirstServer => StartTexts.AwaitAllServers(Target),
        StartReason.IsFirstOfEmptyServers =>
            $"{StartTexts.Restores(Target, _attempts!.Watch)} {_attempts.Progress}".TrimEnd(),
        StartReason.RestoreHasFailed => StartTexts.Failed(_attempts!.Failure!),
        StartReason.BackupsAreMissing => StartTexts.AreRequired(Target, _server.Settings.Group),

        // A file that was restored under a new name looks like the first snapshot that a joining server gets.
        StartReason.KnowsCluster when facts is { Log: OwnLog.Other, News: ClusterNews.Exists }
            && _server.Settings.Joins && _members.AwaitsBootstrap && _survey.LatestMembers is null =>
            StartTexts.JoinsWithData,
        _ => null,
    };

    private string MissingGroup(StartFacts facts)
    {
        var (own, other) = (_server.Settings, StartRule.UnlikeSiblings(facts).First());
        var text = new MissingGroupText(own, _restore);
        return other.HasBackups
            ? text.Of(missing: own.Group, own.Siblings.First(one => one.Group == other.Group))
            : text.Of(missing: other.Group, SiblingGroup.Of(own));
    }

    private void ListTarget()
    {
        var isFirst = _listings?.Last is null;
        if (!Decision.ListsTarget || !_listings!.Advance()) return;

        _attempts!.OnListed(_listings.Last!.Catalogue);
        if (isFirst && _restore == RestoreSetting.IfBackedUp && Decision.MayElectEmpty)
            _server.Events.AwaitsCluster(StartTexts.AreMissing(Target));
    }

    private void Restore()
    {
        // Evaluate the rule again, because only the download reveals which cluster wrote the backups.
        if (_attempts!.Advance() is not { } prepared || Decision.Action != StartAction.Restore) return;

        _server.Events.Warn(LogId.RestoredAtStart, prepared.Summary);
        _attempts.Adopt();
        _server.Parts.Observer.Tell(new RestartAs(_server.Id, NewDisk: null));
    }
}
