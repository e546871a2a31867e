namespace RaftAkka.Persistence.Moving;

/// <summary>
/// Warnings about behaviour that can change for an application even after an exact import. The importing
/// program may lack that application's settings and adapters, so it cannot tell which warnings apply.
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
