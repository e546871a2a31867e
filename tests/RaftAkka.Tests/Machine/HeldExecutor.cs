using Akka.Dispatch;
using RaftAkka.Machine;

namespace RaftAkka.Tests.Machine;

/// <summary>Runs a machine's long work when the test says so.</summary>
internal sealed class HeldExecutor : IMachineExecutor
{
    private readonly Queue<Action> _work = new();

    public int ReadersMax => 1;

    public bool SharesThreads(MessageDispatcher dispatcher) => true;

    public void Run(Action work) => _work.Enqueue(work);

    public void RunNext() => _work.Dequeue()();
}
