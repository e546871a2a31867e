using Akka.Configuration;
using Akka.Dispatch;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Dispatch;

/// <summary>Creates the shared <see cref="CallerRunsDispatcher"/>; named in <c>reference.conf</c>.</summary>
internal sealed class CallerRunsDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly CallerRunsDispatcher _dispatcher;

    public CallerRunsDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) => _dispatcher = new CallerRunsDispatcher(this);

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// Runs an actor on the thread that sent it a message, after the actors that this thread already has in its
/// <see cref="RunQueue"/>. A thread without a run queue passes the actor to another thread. Each actor
/// still handles one message at a time, and actors with messages from different threads run in parallel.
/// </summary>
/// <remarks>
/// Only for actors that handle a message quickly. While an actor runs, the other actors in the same run queue
/// wait, and so does the thread's own work, such as the log's or a socket's. <c>deferred = on</c> runs an
/// actor after all others in the queue and after their output is sent. An actor that blocks, or takes
/// milliseconds, belongs on another dispatcher.
/// </remarks>
internal class CallerRunsDispatcher : DispatcherBase
{
    /// <summary>The id of the dispatcher for the server, client session and client actors.</summary>
    public const string Name = "raft.dispatcher";

    /// <summary>The dispatcher of the state machine.</summary>
    public const string MachineName = "raft.machine-dispatcher";

    private readonly bool _isDeferred;

    public CallerRunsDispatcher(MessageDispatcherConfigurator configurator)
        : base(configurator)
    {
        Id = configurator.Config.GetString("id", "raft.dispatcher");
        (Throughput, ThroughputDeadlineTime) = MailboxThroughput.Of(configurator.Config);
        ShutDownAfter(configurator.Config.GetTimeSpan("shutdown-timeout", TimeSpan.FromSeconds(1)));
        _isDeferred = configurator.Config.GetBoolean("deferred", false);
        SpillAfter = configurator.Config.GetTimeSpan(
            "spill-after", TimeSpan.FromMilliseconds(5), allowInfinite: false);
    }

    /// <summary>
    /// The time after which a thread that drains its run queue passes the rest of the queue to the pool.
    /// </summary>
    public TimeSpan SpillAfter { get; }

    /// <summary>
    /// Runs an actor's mailbox. An exception is reported, and the thread continues with the next work item.
    /// </summary>
    public void Run(IRunnable run)
    {
        try
        {
            run.Run();
        }
        catch (Exception e)
        {
            ReportFailure(e);
        }
    }

    protected override void ExecuteTask(IRunnable run)
    {
        if (RunQueue.Current is { } queue) queue.Enqueue(new RunQueue.WorkItem(this, run), _isDeferred);
        else StandbyThreads.Shared.RunIfPoolIsIdle(new Start(this, run));
    }

    protected override void OnShutdown()
    {
        // This dispatcher owns no thread.
    }

    /// <summary>Runs a mailbox, and the actors that it tells, on a thread without a run queue.</summary>
    protected sealed class Start(CallerRunsDispatcher dispatcher, IRunnable run) : IRunnable
    {
        public void Run() => Execute();

        public void Execute()
        {
            var queue = RunQueue.TryEnter()!;
            queue.Enqueue(new RunQueue.WorkItem(dispatcher, run), isDeferred: false);
            queue.Drain();
        }
    }
}
