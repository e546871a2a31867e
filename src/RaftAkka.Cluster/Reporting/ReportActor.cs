using Akka.Actor;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// Replies to a question with this instance's <see cref="InstanceReport"/>, and is idle otherwise.
/// </summary>
internal sealed class ReportActor(Func<Task<InstanceReport>> report) : UntypedActor
{
    public const string Name = "raft-report";
    public const string Question = "report";

    private Task<string>? _running;

    public static void Start(ExtendedActorSystem system, Func<Task<InstanceReport>> report) =>
        system.SystemActorOf(Props.Create<ReportActor>(report).WithDeploy(Deploy.Local), Name);

    protected override void OnReceive(object message)
    {
        if (message is not Question)
        {
            Unhandled(message);
            return;
        }

        // The pages of several instances share a report that is under way.
        if (_running is not { IsCompleted: false })
            _running = Task.Run(async () => (await report().ConfigureAwait(false)).Encode());
        _running.PipeTo(Sender);
    }
}
