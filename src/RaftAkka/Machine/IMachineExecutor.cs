using Akka.Dispatch;
using RaftAkka.Dispatch;

namespace RaftAkka.Machine;

/// <summary>Runs the state machine's long work outside of its actor. The simulator replaces it.</summary>
internal interface IMachineExecutor
{
    /// <summary>The number of reads that may run on views at the same time.</summary>
    int ReadersMax { get; }

    /// <summary>Whether long work on a dispatcher would delay the log or the sockets.</summary>
    bool SharesThreads(MessageDispatcher dispatcher);

    /// <summary>Starts work that does not throw, and returns at once.</summary>
    void Run(Action work);
}

/// <summary>Runs work on threads of its own, so that .NET's pool stays free for the protocol.</summary>
internal sealed class ThreadExecutor : IMachineExecutor
{
    public static readonly ThreadExecutor Instance = new();

    private readonly StandbyThreads _threads;

    // Twice as many threads as readers, because a reader's slot is released before its thread is free.
    // Further work goes to the thread pool.
    private ThreadExecutor() =>
        _threads = new(threadsMax: 2 * ReadersMax, TimeSpan.FromSeconds(5)) { Name = "raft-machine" };

    // At least two, so that one read can run while another's answer is being sent.
    public int ReadersMax { get; } = Math.Max(2, Environment.ProcessorCount / 2);

    public bool SharesThreads(MessageDispatcher dispatcher) => dispatcher is CallerRunsDispatcher;

    public void Run(Action work) => _threads.Run(new ActionRunnable(work));
}
