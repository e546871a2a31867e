using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>
/// Adds Raft servers and clients in <c>AddAkka</c>. They run in an actor system of their own, so the application keeps its serializers,
/// transport and dispatchers. They start with the application's actor system, and stop after it has left its Akka cluster.
/// </summary>
/// <remarks>
/// Options come from the same sources as in <see cref="RaftServices"/>, with the <c>raft</c> section of the
/// application's HOCON as the fallback. If there are mistakes, the start fails with a
/// <see cref="RaftConfigurationException"/> that lists them. A second server or client of the same group
/// makes it fail with an <see cref="InvalidOperationException"/>. <see cref="RaftHealth"/> adds the health
/// checks.
/// <para>
/// If <c>AddRaft</c> or <c>AddRaftClient</c> has the same group, the section <c>Raft</c> of the application's
/// configuration is left to that call.
/// </para>
/// </remarks>
public static class RaftHosting
{
    /// <summary>
    /// Hosts a server, separately from the application's remoting. The application's event stream gets its
    /// <see cref="RaftNodeReady"/>, <see cref="RaftLeaderChanged"/> and <see cref="RaftNodeFailed"/>.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaft(this AkkaConfigurationBuilder builder, Action<RaftOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);

        var options = new RaftOptions();
        configure(options);
        var call = new DeclaredGroups((services, hocon, files) =>
            [new CompanionOptions(services, hocon) { Files = files }.Server(options).Settings]);
        call.AddTo(builder);
        return builder.WithStart((system, _) =>
        {
            var sources = new CompanionOptions(system);
            var plan = sources.Server(options);
            var node = NodePlan.OfAction(call, plan.Settings, system, sources.Files);
            NodeRuntime.Of(system).Groups
                .StartBeside(plan with { Settings = node.WithSiblings(plan.Settings) });
        });
    }

    /// <summary>
    /// Starts a client, which <see cref="GetRaftClient"/> returns. After <see cref="WithRaft"/> for the same group it needs no options.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configure">Sets the options; null if all come from the server, the configuration or HOCON.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftClient(
        this AkkaConfigurationBuilder builder, Action<RaftClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);

        var options = new RaftClientOptions();
        configure?.Invoke(options);
        StopSteps.StopHostedGroups.ExtendPhase(builder, options.DrainTimeout);
        return builder.WithStart((system, _) =>
        {
            var groups = NodeRuntime.Of(system).Groups;
            groups.StartBeside(new CompanionOptions(system).Client(options, group => groups.FindHosted(group)?.Plan));
        });
    }

    /// <summary>
    /// Runs a service while the server of an earlier <see cref="WithRaft"/> leads, like <see
    /// cref="RaftBuilder.AddLeaderService{TService}"/>.
    /// </summary>
    /// <typeparam name="TService">The service's type. Its constructor arguments are injected.</typeparam>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="stopTimeout">
    /// How long the service may take to stop after its token is cancelled. All servers need the same value.
    /// Default 2 s.
    /// </param>
    /// <param name="group">The name of the server's group; null for the default group, or the only server.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftLeaderService<TService>(
        this AkkaConfigurationBuilder builder, TimeSpan? stopTimeout = null, string? group = null)
        where TService : class, ILeaderService
    {
        ArgumentNullException.ThrowIfNull(builder);
        var timeout = LeaderTimes.StopTimeoutOf(stopTimeout);
        StopSteps.StopLeaderServices.ExtendPhase(builder, timeout);
        return builder.WithStart((system, _) => NodeRuntime.Of(system).Groups.StartLeaderService<TService>(group ?? "", timeout));
    }

    /// <summary>Returns the server of <c>WithRaft</c> or <c>WithRaftInSharedSystem</c>, to stop and start it.</summary>
    /// <param name="system">The application's actor system, after its start.</param>
    /// <param name="group">The name of the server's Raft group.</param>
    /// <exception cref="InvalidOperationException">There is no such server.</exception>
    public static IRaftServer GetRaftServer(this ActorSystem system, string group = "raft")
    {
        ArgumentNullException.ThrowIfNull(system);
        return NodeRuntime.Of(system).Groups.FindServer(group) ?? throw new InvalidOperationException(
            $"Actor system {system.Name} has no server of the Raft group \"{group}\": call WithRaft in AddAkka, and request the "
            + "server after the host has started.");
    }

    /// <summary>Returns the client of <c>WithRaftClient</c> or <c>WithRaftClientInSharedSystem</c>.</summary>
    /// <param name="system">The application's actor system, after its start.</param>
    /// <param name="group">The name of the client's Raft group.</param>
    /// <exception cref="InvalidOperationException">There is no such client.</exception>
    public static RaftClient GetRaftClient(this ActorSystem system, string group = "raft")
    {
        ArgumentNullException.ThrowIfNull(system);
        return NodeRuntime.Of(system).Groups.FindClient(group) ?? throw new InvalidOperationException(
            $"Actor system {system.Name} has no client of the Raft group \"{group}\": call WithRaftClient in AddAkka, and "
            + "request the client after the host has started. A client of services.AddRaftClient exists before that.");
    }
}
