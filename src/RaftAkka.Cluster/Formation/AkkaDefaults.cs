using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using RaftAkka.Hocon;

namespace RaftAkka.Cluster.Formation;

/// <summary>Tells Akka's defaults from equal settings of the application.</summary>
internal static class AkkaDefaults
{
    // Each of Akka's files, with a key that applications leave alone.
    private static readonly (Config File, string Marker)[] Files =
    [
        (ClusterSharding.DefaultConfig(), "akka.cluster.sharding.guardian-name"),
        (ClusterSingleton.DefaultConfig(), "akka.cluster.singleton.min-number-of-hand-over-retries"),
        (Akka.Persistence.Persistence.DefaultConfig(), "akka.persistence.no-snapshot-store.class"),
    ];

    /// <summary>Whether a setting has Akka's default value, and came with the rest of Akka's file.</summary>
    public static bool Provide(Config config, string path) => Files.Any(akkas =>
        akkas.File.HasPath(path) && config.GetString(path) == akkas.File.GetString(path)
        && LayerOf(config, path) is { } layer && ReferenceEquals(layer, LayerOf(layer, akkas.Marker)));

    // A layer also has the values of its fallbacks, as the same objects. So the last one is their source.
    private static Config? LayerOf(Config config, string path)
    {
        if (ValueIn(config) is not { } value) return null;

        var source = config;
        for (var layer = config.Fallback; layer is not null; layer = layer.Fallback)
            if (ReferenceEquals(value, ValueIn(layer))) source = layer;
        return source;

        object? ValueIn(Config layer) => HoconTree.Find(layer.Root, path)?.Values.FirstOrDefault();
    }
}
