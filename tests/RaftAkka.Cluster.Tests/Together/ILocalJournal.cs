using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>A simulated server's journal, as an instance in the same process sees it.</summary>
internal interface ILocalJournal : ILocallyRead
{
    ReplicaFeed Feed { get; }

    long? LastOffset { get; }

    /// <summary>Calls what the server has offered.</summary>
    IStateView? TryOpenView();
}
