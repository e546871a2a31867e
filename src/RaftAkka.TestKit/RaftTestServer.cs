using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.TestKit.Local;

namespace RaftAkka.TestKit;

/// <summary>One server of a <see cref="RaftTestCluster{TMachine}"/>.</summary>
/// <typeparam name="TMachine">The type of the state machine.</typeparam>
public sealed class RaftTestServer<TMachine>
    where TMachine : class, IStateMachine
{
    private readonly LocalNetwork _network;
    private readonly RaftNodeSettings _settings;
    private readonly Func<TMachine> _newMachine;
    private readonly Action<string>? _log;
    private readonly List<Task> _ends = [];
    private ServerDisks _disks = ServerDisks.Empty;
    private SharedMachine<TMachine>? _machine;

    internal RaftTestServer(LocalNetwork network, RaftNodeSettings settings, Func<TMachine> newMachine, Action<string>? log)
    {
        (_network, _settings, _newMachine, _log) = (network, settings, newMachine, log);
        Address = settings.Members.Single(member => member.Server == settings.Server).Address;
    }

    /// <summary>The server's id: <c>n1</c> for the first one.</summary>
    public ServerId Id => _settings.Server;

    /// <summary>
    /// The server's address, for calls such as <see cref="Client.RaftClient.TakeSnapshotAsync"/>. Nothing listens there: the
    /// cluster needs no ports.
    /// </summary>
    public string Address { get; }

    /// <summary>Whether the server runs: it was neither killed, nor has it failed.</summary>
    public bool IsRunning => Run is { Failure: null };

    /// <summary>
    /// Why the server has stopped by itself, for example because its state machine threw in <c>Apply</c>; null if it has not.
    /// </summary>
    public Exception? Failure => Run?.Failure?.Cause;

    internal ServerRun? Run { get; private set; }

    /// <summary>Ends with the actors of all runs that were killed.</summary>
    internal Task Ended => Task.WhenAll(_ends);

    /// <summary>
    /// Kills the server, as a power loss does: its disk keeps what was synced, and its state machine is gone. No effect if the
    /// server was killed before.
    /// </summary>
    public void Kill()
    {
        if (Run is not { } run) return;

        (Run, _machine) = (null, null);
        _ends.Add(run.Kill());
        _disks = _disks.AfterPowerLoss();   // Only now: the server has sent no promise that its disk does not keep.
    }

    /// <summary>
    /// Starts the server again after it was killed or has failed, with its disk and a new state machine. No effect if it runs.
    /// </summary>
    /// <remarks>
    /// The new state machine is empty until the server has read its log: see <see
    /// cref="RaftTestCluster{TMachine}.WaitForReplicationAsync"/>.
    /// </remarks>
    public void Start()
    {
        if (IsRunning) return;

        Kill();
        var machine = new SharedMachine<TMachine>(_newMachine());
        Run = new ServerRun(_network, _settings, _disks, () => machine, _log);
        _machine = machine;
    }

    /// <summary>
    /// Reads the server's state machine between two commands. The server may be behind: see <see
    /// cref="RaftTestCluster{TMachine}.WaitForReplicationAsync"/>.
    /// </summary>
    /// <param name="read">Reads the state machine. It must not change it.</param>
    /// <exception cref="InvalidOperationException">The server does not run.</exception>
    public TResult Read<TResult>(Func<TMachine, TResult> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        return _machine is { } machine
            ? machine.Read(read)
            : throw new InvalidOperationException($"{Id} was killed, so it has no state machine. Call Start first.");
    }

    /// <summary>The server's id.</summary>
    public override string ToString() => Id.Value;
}
