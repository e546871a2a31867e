using System.ComponentModel;
using System.Reflection;
using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Hosting;

/// <summary>
/// Hosts as release aed9852 did, for projects with <c>RaftAkkaLegacyNames</c>: in the application's actor
/// system, with all of Raft's settings for Akka. Applications do not call it themselves.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LegacyHosting
{
    /// <summary>Returns the only client of an actor system, or else that of the default group.</summary>
    /// <exception cref="InvalidOperationException">The actor system has no client.</exception>
    public static RaftClient ClientOf(ActorSystem system) =>
        NodeRuntime.Of(system).Groups.OnlyClient ?? system.GetRaftClient();

    // The old and the new WithRaft have one signature, so only the caller's assembly tells them apart.
    internal static bool IsAskedBy(Delegate configure) =>
        configure.Method.Module.Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Any(mark => mark is { Key: "RaftAkkaLegacyNames", Value: "true" });

    internal static AkkaConfigurationBuilder WithServer(
        AkkaConfigurationBuilder builder, Action<RaftOptions> configure) =>
        builder.WithRaftInSharedSystem(options =>
        {
            configure(options);
            if (options.Machine is null)
                throw new ArgumentException(
                    "RaftOptions.StateMachine is not set. Set it to a function that creates your machine.",
                    nameof(configure));
        }).AddHocon(ReferenceConfig.Default, HoconAddMode.Append);

    internal static AkkaConfigurationBuilder WithClient(
        AkkaConfigurationBuilder builder, Action<RaftClientOptions> configure) =>
        builder.WithRaftClientInSharedSystem(configure)
            .AddHocon(ReferenceConfig.Default, HoconAddMode.Append);
}
