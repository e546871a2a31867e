using Akka.Coordination;

namespace RaftAkka.Coordination.Tests.Contract;

/// <summary>A node that uses leases, and the faults that can hit it. Implement it to run the contract with another lease.</summary>
internal interface ILeaseOwner
{
    /// <summary>Whether the network between the node and the store is cut.</summary>
    bool IsCutOff { set; }

    /// <summary>Whether the node's timers wait, as in a long garbage collection. Its clock continues.</summary>
    bool IsPaused { set; }

    /// <summary>The number of writes that the node has sent to the store.</summary>
    int Writes { get; }

    Lease Create(LeaseSettings settings);

    /// <summary>The fencing token of a lease that the node holds.</summary>
    long TokenOf(Lease lease);
}
