using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Dispatch;
using RaftAkka.Dispatch;

namespace RaftAkka.Machine;

/// <summary>
/// Lets one thread at a time use the machine. While another thread is using it, for a long request or a
/// restore, the actor's messages wait here, in order.
/// </summary>
/// <param name="host">The machine's actor.</param>
/// <param name="executor">Runs long work.</param>
/// <param name="sharesThreads">Whether the actor may run on the log's thread or a socket thread.</param>
internal sealed class MachineGate(IActorRef host, IMachineExecutor executor, bool sharesThreads)
{
    private readonly Queue<Envelope> _waiting = new();
    private bool _isClosed;

    /// <summary>Whether long work has to leave the actor's thread, through <see cref="RunLong"/>.</summary>
    public bool SharesThreads => sharesThreads;

    /// <summary>Whether a message that arrives now has to wait.</summary>
    public bool MustWait => _isClosed || _waiting.Count > 0;

    public void Hold(object message, IActorRef from) => _waiting.Enqueue(new Envelope(message, from));

    /// <summary>Reserves the machine for another thread until <see cref="Open"/>.</summary>
    public void Close() => _isClosed = true;

    public void Open()
    {
        _isClosed = false;
        ResumeSoon();
    }

    /// <summary>Runs work that needs the machine, but no actor context, on the executor.</summary>
    /// <param name="work">The work. An exception fails the actor.</param>
    /// <param name="then">Runs in the actor afterwards, before any other message.</param>
    /// <param name="mayFollow">
    /// Whether the current socket thread may run the work instead, after its callback returns.
    /// </param>
    public void RunLong(Action work, Action? then = null, bool mayFollow = false)
    {
        Close();
        if (!(mayFollow && SocketThreads.TryFollow(new ActionRunnable(Run)))) executor.Run(Run);

        void Run()
        {
            ExceptionDispatchInfo? failure = null;
            try
            {
                work();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }

            host.Tell(new WorkEnded(failure, then), ActorRefs.NoSender);
        }
    }

    public void OnWorkEnded(WorkEnded ended)
    {
        ended.Failure?.Throw();
        ended.Then?.Invoke();
        Open();
    }

    /// <summary>Handles one waiting message, so that other actors run in between.</summary>
    public void OnResume(Action<object, IActorRef> handle)
    {
        var next = _waiting.Dequeue();
        handle(next.Message, next.Sender);
        ResumeSoon();
    }

    private void ResumeSoon()
    {
        if (!_isClosed && _waiting.Count > 0) host.Tell(Resume.Instance);
    }

    /// <summary>The executor no longer uses the machine.</summary>
    internal sealed record WorkEnded(ExceptionDispatchInfo? Failure, Action? Then)
        : INoSerializationVerificationNeeded;

    /// <summary>The next waiting message is due.</summary>
    internal sealed class Resume
    {
        public static readonly Resume Instance = new();
    }
}
