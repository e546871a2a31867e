using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Startup;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Gets a server admitted to the cluster: a new server, or one whose log is damaged, rolled back or lost. It
/// asks the leader to add a member with a new id and a new disk id at this server's address, and changes no
/// local data until that is committed. After a crash or a change of leader it asks again, with the same
/// <see cref="DiskReservation"/>.
/// </summary>
internal sealed class Applicant
{
    private static readonly TimeSpan FirstStartTime = TimeSpan.FromSeconds(30);

    private readonly ServerContext _server;
    private readonly Members _members;
    private readonly DiskIdentity _identity;
    private readonly KindGuard _kinds;
    private readonly Func<TimeSpan, object, ICancelable> _tellAfter;
    private readonly Survey _survey;
    private ICancelable? _timer;
    private string? _oldData;
    private bool _wasRefused;
    private TimeSpan? _begunAt;

    public Applicant(
        ServerContext server, Members members, DiskIdentity identity, KindGuard kinds, TrustedPeers trusted,
        Func<TimeSpan, object, ICancelable> tellAfter)
    {
        (_server, _members, _identity, _tellAfter) = (server, members, identity, tellAfter);
        _kinds = kinds;
        _survey = new Survey(server, members, trusted);
        Starter = new Starter(server, members, _survey);
        Reservation = new DiskReservation(server);
    }

    public Starter Starter { get; }

    public DiskReservation Reservation { get; }

    /// <summary>Whether the server knows what its directory holds.</summary>
    public bool HasBegun => _begunAt is not null;

    /// <summary>The step as of the last tick. Any thread may read it.</summary>
    public HealingStep LastStep { get; private set; }

    /// <summary>The current step, for the operator; null if the server neither joins nor rejoins.</summary>
    public string? Problem
    {
        get
        {
            var step = Step()?.Text ?? (_oldData is { } place ? HealingTexts.CatchesUp(place) : null);
            return Damage is { } damage ? $"{HealingTexts.IsDamaged(damage.Facts)} {step}" : step;
        }
    }

    private FoundDamage? Damage => _server.Parts.Start.Damage;

    private bool Searches => HasBegun && _server.Parts.Start.Discover is not null
        && (_wasRefused || _members.KnownIndex == LogIndex.Zero);

    private bool Discovers => _server.Settings.Servers.Count > 0;

    private OwnData Data =>
        Damage is not null ? OwnData.Damaged
        : _server.State.Log.Last.Index == LogIndex.Zero || HasLogOfPredecessor ? OwnData.Empty
        : OwnData.Intact;

    // Whether this server started empty, and then accepted entries that the leader meant for its former disk.
    private bool HasLogOfPredecessor => _identity.DiskOf(_server.Id) is var known
        && known != DiskId.Unknown && known != DiskId.RolledBack && known != _server.State.Disk;

    /// <summary>Call when the log is open, or known to be damaged.</summary>
    /// <param name="oldData">Where the data of an earlier identity is; null if there is none.</param>
    public void Begin(string? oldData)
    {
        (_begunAt, _oldData) = (_server.Now, oldData);
        if (oldData is not null) Starter.Founding.Forbid();
        OnTick();
    }

    /// <summary>
    /// Call when another server refuses this server's id or disk id. The leader's reply then decides whether
    /// to rejoin.
    /// </summary>
    public void OnRefused()
    {
        _wasRefused = true;
        if (_timer is null) OnTick();
    }

    public void OnTick()
    {
        _timer = null;
        Starter.OnTick();
        if (_oldData is not null && _server.Rules.IsFullMember(_members.Committed, _server.Id))
        {
            _server.Events.Rejoined(_oldData);
            _server.Parts.Log.Tell(DeleteOldData.Instance);
            _oldData = null;
        }

        // Do not search right away: servers with a configured member list usually bootstrap at once.
        var awaitsFounders = !Discovers && Damage is null && !_wasRefused && _oldData is null
            && Starter.Log != OwnLog.Restored
            && _server.Now - _begunAt < 4 * _server.Settings.ElectionTimeoutMax;
        if (Searches && !awaitsFounders)
        {
            _survey.AskIfDue();
            AskForPlace();
            LogStep();
        }

        LastStep = Step()?.Step ?? (_oldData is null ? HealingStep.None : HealingStep.CatchingUp);
        if (Searches || _oldData is not null)
            _timer = _tellAfter(_server.Settings.ElectionTimeoutMin, Tick.Instance);
    }

    public void OnReserved(DiskReserved reserved)
    {
        Reservation.OnReserved(reserved);
        if (Searches) AskForPlace();
    }

    public void Stop()
    {
        _timer?.Cancel();
        Starter.Stop();
    }

    public void OnAnswer(JoinAnswer answer, IActorRef from)
    {
        if (!Searches || !_survey.TryAdd(answer, from) || IsOfOtherCluster(answer)) return;

        _kinds.ThrowIfRefusedBy(answer.Header);
        Starter.Founding.OnAnswer(answer);

        // Learn the members from non-leaders, too: the only server that has a new cluster's first entry needs
        // this server's vote.
        _survey.Learn(answer, isMember: Decide(answer) == JoinDecision.IsMember);
        if (answer.Standing != Standing.Leads) return;

        if (SeatIn(answer) is { } seat && Reservation.TryClaim(seat))
        {
            _server.Parts.Observer.Tell(new RestartAs(seat.Id, seat.Disk)
            {
                IsMachineUsed = _server.State.CommitIndex > LogIndex.Zero,
            });
            return;
        }

        var decision = Decide(answer);
        if (decision == JoinDecision.HasNoPlace
            || (decision == JoinDecision.IsMember && !_identity.IsRefused))
            _wasRefused = false;
    }

    private void AskForPlace()
    {
        if (_survey.Leader is not var (address, answer) || Decide(answer) != JoinDecision.Asks || Rests)
            return;

        if (Reservation.Disk is { } disk)
            _survey.Ask(address, new JoinRequest(
                answer.MembersIndex, disk, _server.Settings.IsSpare, _server.Settings.HasDerivedId));
        else Reservation.ReserveIfDue();
    }

    private bool Rests => _server.Now < _server.Parts.Start.RejoinsAfter;

    private static Member? SeatIn(JoinAnswer answer) =>
        answer.Seat is { } id ? answer.Members.Find(id) : null;

    // Never repair from another cluster: a repair ends by deleting the old data, which that cluster cannot
    // replace.
    private bool IsOfOtherCluster(JoinAnswer answer) => (Damage is not null || _oldData is not null)
        && answer.Header.Founding.Contradicts(_server.Parts.Start.FoundingOfData);

    private JoinDecision Decide(JoinAnswer answer)
    {
        if (IsOfOtherCluster(answer)) return JoinDecision.HasNoPlace;

        var settings = _server.Settings;
        var own = new JoinFacts(_server.Id, _server.State.Disk, Data)
        {
            HasDerivedId = settings.HasDerivedId,
            JoinsByItself = !settings.Joins && (!answer.WasRemoved || (Discovers && settings.ReplacesEmpty)),
            Heals = settings.Heals,
            ReplacesEmpty = settings.ReplacesEmpty,
        };
        return _server.Rules.Join(own, SeatIn(answer));
    }

    private (HealingStep Step, string Text)? Step()
    {
        if (!Searches) return null;

        var decision = Starter.Decision;
        if (_survey.Leader is var (_, answer))
            return Decide(answer) switch
            {
                _ when IsOfOtherCluster(answer) => (
                    HealingStep.Blocked,
                    HealingTexts.HasForeignData(_server.Parts.Start.FoundingOfData, answer.Header.Founding)),
                JoinDecision.Asks when Reservation.Problem is { } problem =>
                    (HealingStep.Blocked, HealingTexts.CannotStartLog(problem)),
                JoinDecision.Asks => (
                    HealingStep.AwaitingAdmission,
                    Rests ? HealingTexts.Rests : HealingTexts.Asks(answer.Obstacle)),
                JoinDecision.NeedsHealing => (HealingStep.Blocked, HealingTexts.NeedsHealing),
                JoinDecision.NeedsReplaceEmpty => (HealingStep.Blocked, HealingTexts.NeedsReplaceEmpty),
                JoinDecision.HasNoPlace when Damage is not null || Discovers =>
                    (HealingStep.Blocked, HealingTexts.HasNoPlace),
                JoinDecision.HasNoPlace when decision.Reason == StartReason.ClusterHasWritten =>
                    (HealingStep.Blocked, HealingTexts.FoundsNoTwin(Starter.Founding.HeardFrom!)),
                _ => null,
            };

        if (decision.Reason == StartReason.ClusterHasWritten)
            return (HealingStep.Searching, HealingTexts.WillRejoin(Starter.Founding.HeardFrom!));

        if (Starter.BackupStep is { } restore)
            return (decision.Action == StartAction.Refuse ? HealingStep.Blocked : HealingStep.Searching,
                WithUnanswered(restore));

        // A bootstrap and a refusal are reported as problems elsewhere.
        var awaitsInit = decision.Reason == StartReason.AwaitsInit;
        if (Damage is null && (_wasRefused || !(Discovers || awaitsInit))) return null;

        var waits = Damage is null ? HealingTexts.WaitsForLeader : HealingTexts.WaitsForLeaderWithDamage;
        var step = decision.Reason == StartReason.KnowsCluster ? waits
            : !awaitsInit && !_members.Current.IsEmpty ? HealingTexts.Founds(_members.Current)
            : decision.Reason == StartReason.AnotherIsRestored ? HealingTexts.WaitsForRestoredServer
            : Starter.InitStep;
        return (Damage is null ? HealingStep.Searching : HealingStep.AwaitingAdmission, WithUnanswered(step));
    }

    private string WithUnanswered(string step) =>
        _survey.Unanswered.Any() ? $"{step} {HealingTexts.Unanswered(_survey.Unanswered)}" : step;

    // Logs nothing right after the start, because the first replies take a moment.
    private void LogStep()
    {
        if (_server.Now - _begunAt < 4 * _server.Settings.ElectionTimeoutMax) return;
        if (Step() is not var (step, text)) return;

        // Every first start with a bootstrap permit goes through these steps, so they are normal at first. If
        // they take long, a server instance or a volume is missing.
        if (step == HealingStep.Searching && Starter.Founding.News == ClusterNews.None
            && Starter.BackupStep is null && _server.Now - _begunAt < FirstStartTime && Starter.HasPermit)
            _server.Events.AwaitsFirstStart(text);
        else
            _server.Events.AwaitsCluster(text);
    }

    /// <summary>The applicant's timer.</summary>
    internal sealed class Tick : INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }
}
