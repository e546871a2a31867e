using Akka.Actor;
using RaftAkka.Access;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosts;

/// <summary>
/// What the transport and an endpoint know about the server of a group in their actor system.
/// Thread-safe.
/// </summary>
internal sealed class LocalGroup
{
    private volatile ClusterView _view = ClusterView.Empty;
    private volatile Predicate<Address> _isMember = _ => false;

    /// <summary>Raised in the node's actor, so a handler must neither block nor throw.</summary>
    public event Action? ViewChanged;

    /// <summary>The actor of the server's node; null before its start.</summary>
    public IActorRef? Node { get; set; }

    /// <summary>
    /// Whether this group's server is expected to start later, after another group's server has opened the
    /// port.
    /// </summary>
    public bool IsAnnounced { get; set; }

    /// <summary>The server's latest state machine; null before the first.</summary>
    public IStateMachine? Machine { get; set; }

    /// <summary>The access rules that its state machine imposes on clients; null if there are none.</summary>
    public IGuardedMachine? Guard { get; set; }

    /// <summary>Whether the server is stopped while its host runs. Messages for it are lost.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The group's own access rules; null if those of the actor system apply.</summary>
    public AccessRules? Access { get; set; }

    /// <summary>The server's term, leader and members.</summary>
    public ClusterView View => _view;

    /// <summary>The URL of the server's endpoint for another protocol; empty if it has none.</summary>
    public string EndpointUrl { get; set; } = "";

    /// <summary>The endpoint's warning for the server's status; null if there is none.</summary>
    public string? EndpointWarning { get; set; }

    /// <summary>Returns the problems that a journal's automatic purge adds to the server's status.</summary>
    public Func<IEnumerable<Problem>> PurgeProblems { get; set; } = () => [];

    /// <summary>The key policy that the machine provides; null for none.</summary>
    public IKeyPolicy? Policy() => Guard?.Policy;

    /// <summary>Whether the actor system at an address runs a member.</summary>
    public bool IsMember(Address address) => _isMember(address);

    public void Publish(ClusterView view, Predicate<Address> isMember)
    {
        (_view, _isMember) = (view, isMember);
        ViewChanged?.Invoke();
    }
}
