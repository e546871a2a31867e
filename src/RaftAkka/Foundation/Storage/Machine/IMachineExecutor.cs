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

/// <summary>Runs work on the thread pool.</summary>
internal sealed class PoolExecutor : IMachineExecutor
{
    public static readonly PoolExecutor Instance = new();

    // The other half of the pool stays free for the protocol.
    public int ReadersMax { get; } = Math.Max(1, Environment.ProcessorCount / 2);

    public bool SharesThreads(MessageDispatcher dispatcher) => dispatcher is CallerRunsDispatcher;

    public void Run(Action work) => RunQueue.RunOnPool(work);
}
