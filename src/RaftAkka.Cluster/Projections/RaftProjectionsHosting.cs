using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using RaftAkka.Hosting.AkkaInternals;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Typed.Code;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Adds projections in <c>AddAkka</c>, each with the health check <c>raft-projection-NAME</c>. Mistakes in
/// their options fail the start; a journal that does not answer yet does not.
/// </summary>
public static class RaftProjectionsHosting
{
    /// <summary>
    /// Adds a projection whose handler comes from dependency injection, and needs no registration. Each
    /// worker gets one in a scope of its own, and a new one after each failure and each claim.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="name">
    /// 1 to 64 letters, digits, dots, dashes or underscores. Offsets are stored under this name.
    /// </param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithProjection<THandler>(
        this AkkaConfigurationBuilder builder, string name, Action<ProjectionOptions>? configure = null)
        where THandler : class, IProjectionHandler =>
        Add(builder, name, $"{typeof(THandler)}", configure, (system, options) => RaftProjections.Get(system)
            .Start(name, $"{typeof(THandler)}", RaftProjectionsProvider.Factory(system, typeof(THandler)),
                options));

    /// <summary>Adds a projection whose handler is a function, which all workers share.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="name">
    /// 1 to 64 letters, digits, dots, dashes or underscores. Offsets are stored under this name.
    /// </param>
    /// <param name="handler">As <see cref="IProjectionHandler.HandleAsync"/>.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithProjection(
        this AkkaConfigurationBuilder builder, string name,
        Func<EventEnvelope, ProjectionContext, Task> handler, Action<ProjectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add(builder, name, FunctionName.Of(handler), configure, (system, options) =>
            RaftProjections.Get(system).Start(name, handler, options));
    }

    private static AkkaConfigurationBuilder Add(
        AkkaConfigurationBuilder builder, string name, string? handler, Action<ProjectionOptions>? configure,
        Action<ActorSystem, ProjectionOptions> start)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ProjectionOptions();
        configure?.Invoke(options);
        if (!BuilderSetups.Find<DeclaredParts>(builder).Any()) builder.AddSetup(new DeclaredParts());
        BuilderSetups.Find<DeclaredParts>(builder).Single().All.Add(options.Declare(name, handler));
        ApplicationRegions.StartFirst(builder);
        builder.WithExtension<OwnInterests.Provider>();   // An earlier step of the start may store events.
        return builder.WithStart((system, _) => start(system, options)).WithHealthCheck(
            $"raft-projection-{name}",
            (system, _, stop) =>
                RaftProjections.Get(system, options.JournalPluginId).CheckHealthAsync(name, stop));
    }
}
