namespace RaftAkka.Coordination.Store;

/// <summary>The part of an application that a lease is for. Akka shows it in the lease's name.</summary>
internal enum LeaseUser
{
    Application,
    Shard,
    Singleton,

    /// <summary>The Split Brain Resolver, whose lease has to outlast its holder.</summary>
    Resolver,
}
