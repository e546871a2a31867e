namespace RaftAkka.Persistence.Moving;

/// <summary>
/// What can change for an application although its copy is exact. The importing program need not have that
/// application's settings or adapters, so it cannot tell whether they are affected.
/// </summary>
internal static class ImportAdvice
{
    public const string RememberedEntities =
        "If a shard region remembers its entities in Distributed Data, no journal has them. Set "
        + "akka.cluster.sharding.remember-entities-store = ddata, because WithRaftCluster and "
        + "WithRaftFormation change that default.";

    public const string SqlManifests =
        "Akka.Persistence.Sql gives an event adapter the serializer's manifest, and the imported events keep "
        + "it. New events get the result of the adapter's Manifest method, or else an empty manifest. If "
        + "your FromJournal reads the manifest, implement IEventAdapter, and return the serializer's "
        + "manifest from Manifest, before the application stores an event.";
}
