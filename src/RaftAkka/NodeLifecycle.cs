using RaftAkka.Protocol;

namespace RaftAkka;

/// <summary>The states of a <see cref="NodeLifecycle"/>.</summary>
internal enum NodeState
{
    /// <summary>No actor runs, and the node starts them next, perhaps after a delay.</summary>
    Waiting,

    /// <summary>The node's actors run.</summary>
    Running,

    /// <summary>The actors are stopping, and new ones will follow.</summary>
    Restarting,

    /// <summary>The actors are stopping at the application's request.</summary>
    Pausing,

    /// <summary>No actor runs until the application resumes the node.</summary>
    Paused,

    /// <summary>The node stops for good.</summary>
    Failed,
}

/// <summary>
/// The life of a <see cref="RaftNode"/>. Each state can lead to <see cref="NodeState.Failed"/>. Any other
/// transition that is not drawn here breaks an invariant.
/// <code>
/// Waiting -> Running -> Restarting -> Waiting
/// Running or Restarting -> Pausing -> Paused -> Waiting
/// Waiting or Paused -> Paused
/// </code>
/// </summary>
internal sealed class NodeLifecycle
{
    private int _actors;

    public NodeState State { get; private set; } = NodeState.Waiting;

    /// <summary>Grows before each new set of actors, and so tells their starts apart.</summary>
    public long Restarts { get; private set; }

    /// <summary>The time between the last actor's stop and the start of the next ones.</summary>
    public TimeSpan RestartDelay { get; private set; }

    /// <summary>Whether the server was ready since the node was started or resumed.</summary>
    public bool HasBeenReady { get; private set; }

    public bool IsRunning => State == NodeState.Running;

    /// <summary>Whether the node expects its actors to stop.</summary>
    public bool IsStopping => State is NodeState.Restarting or NodeState.Pausing;

    /// <summary>Whether a timer that was set at this count of restarts may start the actors.</summary>
    public bool IsStartDue(long restarts) => State == NodeState.Waiting && restarts == Restarts;

    public void OnStarted(int actors)
    {
        Enter(NodeState.Running, from: [NodeState.Waiting]);
        _actors = actors;
    }

    /// <summary>Every state accepts this, because the server's report may arrive late.</summary>
    public void OnReady() => HasBeenReady = true;

    public void Restart(TimeSpan delay)
    {
        Enter(NodeState.Restarting, from: [NodeState.Running]);
        RestartDelay = delay;
    }

    /// <summary>A pause overrides a restart.</summary>
    public void Pause()
    {
        if (IsRunning || IsStopping) State = NodeState.Pausing;
        else Enter(NodeState.Paused, from: [NodeState.Waiting, NodeState.Paused]);
    }

    public void OnActorStopped()
    {
        Invariant.Holds(IsStopping, $"a node does not count stopped actors in the state {State}");
        _actors--;
        if (_actors > 0) return;

        State = State == NodeState.Pausing ? NodeState.Paused : NodeState.Waiting;
        Restarts++;
    }

    public void Resume()
    {
        Enter(NodeState.Waiting, from: [NodeState.Paused]);
        HasBeenReady = false;
        Restarts++;
    }

    public void Fail() => State = NodeState.Failed;

    private void Enter(NodeState next, NodeState[] from)
    {
        Invariant.Holds(from.Contains(State), $"a node does not go from {State} to {next}");
        State = next;
    }
}
