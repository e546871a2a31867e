using Akka.Actor;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;

namespace RaftAkka.Views;

/// <summary>Adds views to a .NET host that also calls <c>AddAkka</c>.</summary>
public static class RaftViewsHosting
{
    /// <summary>
    /// Adds a view that starts with the host, and the health check <c>raft-view-NAME</c>. For queries, inject
    /// the scoped <typeparamref name="TContext"/>, or an <see cref="IDbContextFactory{TContext}"/>. Mistakes
    /// in the options fail the start; a journal that does not answer yet does not.
    /// </summary>
    /// <typeparam name="TContext">
    /// The view's tables. Its constructor takes <c>DbContextOptions</c>.
    /// </typeparam>
    /// <typeparam name="THandler">
    /// Its handler. It comes from dependency injection, and needs no registration.
    /// </typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="name">
    /// 1 to 64 letters, digits, dots, dashes or underscores; the same on all instances.
    /// </param>
    /// <param name="directory">A local directory of this process. Each view gets a folder in it.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="InvalidOperationException">The context is registered already.</exception>
    public static IServiceCollection AddView<TContext, THandler>(
        this IServiceCollection services, string name, string directory,
        Action<ViewOptions>? configure = null)
        where TContext : DbContext
        where THandler : class, IViewHandler<TContext>
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => service.ServiceType == typeof(TContext)))
            throw new InvalidOperationException(
                $"{typeof(TContext).Name} is registered already, so the view '{name}' was not added. Give "
                + "each view a context class of its own, and do not call AddDbContext for it.");

        var options = new ViewOptions();
        configure?.Invoke(options);
        services.AddSingleton(
            provider => ViewsOf(provider).Start<TContext, THandler>(name, directory, options));
        services.AddScoped(provider => ContextsOf<TContext>(provider).CreateDbContext());
        services.AddHostedService(provider => new ViewStart<TContext>(provider));
        services.AddSingleton(
            provider => new HostedView(options.JournalPluginId, () => ContextsOf<TContext>(provider)));
        services.AddSingleton<IDeclaredPart>(options.Declare(name));
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"raft-view-{name}", provider => new ViewCheck<TContext>(provider, name), null, null));
        return services;
    }

    private static RaftViews ViewsOf(IServiceProvider provider) => RaftViews.Get(
        provider.GetService<ActorSystem>()
            ?? throw new InvalidOperationException("A view needs an actor system. Call AddAkka, too."));

    // The first call starts the view.
    private static IDbContextFactory<TContext> ContextsOf<TContext>(IServiceProvider provider)
        where TContext : DbContext => provider.GetRequiredService<IDbContextFactory<TContext>>();

    private sealed class ViewStart<TContext>(IServiceProvider provider) : IHostedService
        where TContext : DbContext
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            ContextsOf<TContext>(provider);
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class ViewCheck<TContext>(IServiceProvider provider, string name) : IHealthCheck
        where TContext : DbContext
    {
        public Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            ContextsOf<TContext>(provider);
            return Task.FromResult(ViewsOf(provider).CheckHealth(name));
        }
    }
}
