using Akka.Configuration;
using Akka.Dispatch;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Dispatch;

/// <summary>
/// Creates a <see cref="BlockingPinnedDispatcher"/> for each actor that uses it; named in
/// <c>reference.conf</c>.
/// </summary>
internal sealed class BlockingPinnedDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : MessageDispatcherConfigurator(config, prerequisites)
{
    public override MessageDispatcher Dispatcher() => new BlockingPinnedDispatcher(this);
}

/// <summary>
/// Runs one actor on a thread of its own, which sleeps while the actor's mailbox is empty. Akka's
/// PinnedDispatcher spins before it sleeps. Spinning pays off on idle cores; an actor that waits for the disk
/// after every message would spin each time and take CPU time from the threads that it waits for.
/// </summary>
/// <remarks>
/// With <c>drains-run-queue = on</c>, the thread also runs the <see cref="CallerRunsDispatcher"/> actors that
/// this actor has sent messages to, once this actor has finished. Use that only with <c>throughput = 1</c>,
/// for an actor whose last step in handling a message is to send. With an <c>idle-timeout</c>, the actor has
/// a thread only while it has work.
/// </remarks>
internal sealed class BlockingPinnedDispatcher : DispatcherBase
{
    private static readonly TimeSpan StartRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Queue<IRunnable> _mailboxes = new();
    private readonly bool _drainsRunQueue;
    private readonly TimeSpan _idleTimeout;
    private bool _hasThread;
    private bool _isShutDown;

    public BlockingPinnedDispatcher(MessageDispatcherConfigurator configurator)
        : base(configurator)
    {
        Id = configurator.Config.GetString("id", "raft.pinned");
        (Throughput, ThroughputDeadlineTime) = MailboxThroughput.Of(configurator.Config);
        _drainsRunQueue = configurator.Config.GetBoolean("drains-run-queue", false);
        _idleTimeout = configurator.Config.GetTimeSpan("idle-timeout", Timeout.InfiniteTimeSpan);
        ShutDownAfter(configurator.Config.GetTimeSpan("shutdown-timeout", TimeSpan.FromSeconds(1)));
    }

    protected override void ExecuteTask(IRunnable run)
    {
        lock (_mailboxes)
        {
            _mailboxes.Enqueue(run);
            Monitor.Pulse(_mailboxes);
            if (_hasThread) return;

            (_hasThread, _isShutDown) = (true, false);
            StartThread();
        }
    }

    // Akka calls this when the last actor has stopped. A later actor starts a new thread.
    protected override void OnShutdown()
    {
        lock (_mailboxes)
        {
            _isShutDown = true;
            Monitor.Pulse(_mailboxes);
        }
    }

    private void StartThread()
    {
        try
        {
            new Thread(RunMailboxes) { Name = Id, IsBackground = true }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The process is out of threads or file descriptors. Retry here, because Akka will not schedule
            // the waiting mailbox again.
            Configurator.Prerequisites.Scheduler.RunAfter(StartRetryDelay, StartThread);
        }
    }

    private void RunMailboxes()
    {
        while (NextMailbox() is { } mailbox)
        {
            // The run queue is off by default. An actor in it cannot run anywhere else until the current
            // message is handled, which may involve disk I/O. Eventually all of remoting would be waiting.
            var runQueue = _drainsRunQueue ? RunQueue.TryEnter() : null;
            Run(mailbox);
            runQueue?.Drain();
        }
    }

    // Like Akka's own dispatchers, reports an exception instead of letting it end the thread or the process.
    private void Run(IRunnable mailbox)
    {
        try
        {
            mailbox.Run();
        }
        catch (Exception e)
        {
            ReportFailure(e);
        }
    }

    private IRunnable? NextMailbox()
    {
        lock (_mailboxes)
        {
            var isIdle = false;
            while (_mailboxes.Count == 0)
            {
                if (_isShutDown || isIdle)
                {
                    _hasThread = false;
                    return null;
                }

                isIdle = !Monitor.Wait(_mailboxes, _idleTimeout);
            }

            return _mailboxes.Dequeue();
        }
    }
}
