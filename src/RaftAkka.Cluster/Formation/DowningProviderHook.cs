using System.Reflection;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Serialization;
using RaftAkka.Cluster.AkkaInternals;
using RaftAkka.Hocon;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Puts a <see cref="TakeoverMargin"/> in the place of a downing provider of Akka. Each of Akka.Hosting's
/// options for the resolver names Akka's provider, and so hides our default. A provider that the application
/// has written stays. The defaults of <see cref="LinkTimes"/> depend on the provider, and come with it.
/// </summary>
/// <remarks>
/// Akka.Cluster reads the setting before any extension starts, and Akka.Hosting has no step after the
/// application's last call. But Akka creates the serializers before the cluster, and again whenever it has
/// merged the settings anew. So <c>reference.conf</c> names this class as one. No type is bound to it.
/// </remarks>
internal sealed class DowningProviderHook : Serializer
{
    public const string ProviderKey = $"{Section}.{Key}";

    private const string Section = "akka.cluster";
    private const string Key = "downing-provider-class";

    private static readonly Assembly AkkaCluster = typeof(IDowningProvider).Assembly;

    public DowningProviderHook(ExtendedActorSystem system)
        : base(system)
    {
        // Until Akka.Cluster has added its defaults, the section is still the application's own object.
        var config = system.Settings.Config;
        if (!config.HasPath($"{Section}.failure-detector.implementation-class")) return;

        var chosen = ChosenIn(config);
        LinkTimes.AddRemotingDefaults(system.Settings, chosen);
        if (chosen?.Assembly != AkkaCluster) return;

        var ours = chosen == typeof(SplitBrainResolverProvider)
            ? typeof(TakeoverMargin)
            : typeof(TakeoverMargin<>).MakeGenericType(chosen);
        system.Settings.Config.GetValue(Section).GetObject().Items[Key] =
            HoconTree.FromText(ours.AssemblyQualifiedName);
    }

    // Far from the numbers that applications give their serializers.
    public override int Identifier => 1_804_711_213;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => throw NoSerializer();

    public override object FromBinary(byte[] bytes, Type type) => throw NoSerializer();

    private static SerializationException NoSerializer() =>
        new($"{nameof(DowningProviderHook)} serializes nothing. Bind the type to another serializer.");

    // Akka reports a name that is no provider's when the cluster starts.
    private static Type? ChosenIn(Config config)
    {
        if (config.GetString(ProviderKey) is not { Length: > 0 } name)
            return config.GetString($"{Section}.auto-down-unreachable-after", "off").ToUpperInvariant()
                is "OFF" or "FALSE" or "NO" ? typeof(NoDowning) : ClusterTypes.AutoDowning;

        // Akka looks for a name without an assembly in its own.
        var type = name.Contains(',', StringComparison.Ordinal)
            ? Type.GetType(name)
            : AkkaCluster.GetType(name);
        return type?.IsAssignableTo(typeof(IDowningProvider)) == true ? type : null;
    }
}
