using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>A request to bootstrap the cluster. Its result is true if this call bootstrapped it.</summary>
internal sealed class InitCall(TimeSpan timeout) : AdminCall<bool>(timeout)
{
    public const string Unknown = "It is unknown whether this call has bootstrapped the cluster.";
    public const string Advice = "Check the status of the servers. It is safe to ask again.";

    public IProgress<string>? Progress { get; set; }

    public override void Refuse(string reason) =>
        Fail(new MembersNotChangedException(null, reason) { Kind = FailureKind.Permanent });

    protected override void Cancel(CancellationToken token) =>
        Fail(new CallCanceledException($"{Unknown} {Advice}", outcomeUnknown: true, token));
}

/// <summary>
/// Repeats an <see cref="InitCall"/> to one seed, as long as that seed responds, until the cluster has a
/// leader. It first asks for the seed's status, which shows whether there is a leader and whether the seed's
/// release supports the request.
/// </summary>
internal sealed class InitRequest(InitCall call, RaftClientSettings settings, IServers servers)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private int _seed;
    private int _unanswered;
    private bool _isFounding;
    private string? _facts;

    private string Address => settings.Seeds[_seed % settings.Seeds.Count];

    private string Facts => _facts ?? new LeaderHints(settings.Seeds).Explain(Host.Dials, settings);

    public static Props Props(InitCall call, RaftClientSettings settings, IServers servers) =>
        Akka.Actor.Props.Create(() => new InitRequest(call, settings, servers));

    protected override void Begin() => Ask(new AskStatus(settings.Cluster, settings.Group));

    protected override void OnDeadline() => GiveUp($"The cluster has no leader after {Seconds}: {Facts}.");

    protected override void OnStopped() => GiveUp("The client was stopped.");

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case ServerStatus { View.Leader: not null }: OnExists(); break;
            case ServerStatus { Role: ServerRole.Recovering, Healing: not HealingStep.None } damaged:
                Report(
                    $"{damaged.Server} has a damaged log, and waits for its cluster; see 'raftakka status'");
                break;
            case ServerStatus status when status.Role == ServerRole.Recovering:
                Report($"{status.Server} is reading its log");
                RetryAfter(RetryInterval, AskNextSeed);
                break;
            case ServerStatus { IsOfOldRelease: true } old:
                Report($"{old.Server} knows no leader, and runs a release before 0.8.0");
                break;
            case ServerStatus:
                _unanswered++;
                Ask(new InitCluster(settings.Cluster, settings.Group));
                break;
            case InitAnswer answer: OnInitAnswer(answer); break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: call.Refuse(refused.Reason); break;
            default: Unhandled(message); break;
        }
    }

    private void Ask(object request)
    {
        Send(Address, request);
        RetryAfter(settings.ServerTimeout, AskNextSeed);
    }

    private void AskNextSeed()
    {
        if (++_seed % settings.Seeds.Count == 0 && _facts is null) call.Progress?.Report(Facts);
        Begin();
    }

    private void OnInitAnswer(InitAnswer answer)
    {
        _unanswered--;
        _isFounding |= answer.Outcome == InitOutcome.Founding;
        if (answer.Outcome == InitOutcome.Refused)
            GiveUp($"{answer.Server} cannot bootstrap a cluster: {answer.Facts}.", FailureKind.Permanent);
        else if (answer.Outcome == InitOutcome.Exists && !_isFounding) OnExists();
        else if (answer.Outcome == InitOutcome.Waiting) Report($"{answer.Server} waits: {answer.Facts}");
        else Report($"{answer.Server} waits for the first election: {answer.Facts}");
        RetryAfter(RetryInterval, Begin);
    }

    private void OnExists()
    {
        // If a reply was lost, it is unknown whether this call began the bootstrap.
        if (_isFounding || _unanswered == 0) call.Complete(_isFounding);
        else GiveUp("The cluster exists, but a server's answer was lost.");
    }

    private void Report(string facts)
    {
        _facts = facts;
        call.Progress?.Report(facts);
    }

    private void GiveUp(string facts, FailureKind kind = FailureKind.Unavailable) => call.Fail(
        _isFounding || _unanswered > 0
            ? new OutcomeUnknownException($"{facts} {InitCall.Unknown} {InitCall.Advice}")
            : new MembersNotChangedException(null, $"{facts} Nothing was bootstrapped. {InitCall.Advice}")
            {
                Kind = kind,
            });
}
