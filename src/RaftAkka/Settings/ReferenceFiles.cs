using Akka.Configuration;

namespace RaftAkka.Settings;

/// <summary>The files with default settings that are embedded in this assembly.</summary>
internal static class ReferenceFiles
{
    /// <summary>Another package reads this section, but its defaults were released here.</summary>
    public const string EndpointSection = "etcd";

    public static Config Default { get; } =
        Load("RaftAkka.reference.conf").WithFallback(Load("RaftAkka.tls.conf"))
            .WithFallback(Load("RaftAkka.healing.conf"))
            .WithFallback(Load("RaftAkka.backup.conf"))
            .WithFallback(Load($"RaftAkka.{EndpointSection}.conf"));

    public static Config Load(string resource) =>
        ConfigurationFactory.FromResource(resource, typeof(ReferenceFiles).Assembly);
}
