using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hocon;
using RaftAkka.Hosts;
using RaftAkka.Persistence;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Name it in <c>akka.extensions</c> in place of a call of <see cref="RaftProjections.Get"/>.
/// </summary>
public sealed class RaftProjectionsProvider : ExtensionIdProvider<RaftProjections>
{
    private const string Section = "akka.raft-projections";

    /// <inheritdoc/>
    public override RaftProjections CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        var (mistakes, all) = (new List<string>(), new List<(string, Type?, ProjectionOptions)>());
        var sections = HoconTree.Find(system.Settings.Config.Root, Section)?.GetObject();
        foreach (var (name, value) in sections?.Items ?? [])
        {
            var section = new SettingReader(value, $"{Section}.{name}", mistakes);
            var text = section.RequiredText("handler", "\"Shop.Sales, Shop\"");
            var (type, options) = (Type.GetType(text), ProjectionOptions.Read(section));
            if (type?.IsAssignableTo(typeof(IProjectionHandler)) != true)
                section.Refuse(
                    "handler", $"is '{text}'. Expected the type and assembly of an IProjectionHandler.");
            mistakes.AddRange(options.Mistakes().Select(mistake => $"{Section}.{name}: {mistake}"));
            all.Add((name, type, options));
        }

        if (mistakes.Count > 0) throw new RaftConfigurationException(Section, mistakes);

        RaftPersistence.Get(system);
        var projections = new RaftProjections(
            system, RaftPersistence.JournalPluginId, new(StringComparer.Ordinal));
        TestHooks.Of(system).RunProjection = (name, token) => projections.WaitForEndAsync(name, null, token);
        foreach (var (name, type, options) in all) projections.Start(name, Factory(system, type!), options);
        return projections;
    }

    /// <summary>
    /// Creates handlers of a type, each in a scope of its own. Without the application's services, a
    /// constructor can only take the actor system.
    /// </summary>
    internal static Func<(IProjectionHandler, IAsyncDisposable?)> Factory(ActorSystem system, Type type)
    {
        var services = system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? DependencyResolver.For(system).Resolver.GetService<IServiceProvider>()
            : new ServiceCollection().AddSingleton(system).BuildServiceProvider();
        return () =>
        {
            var scope = services.CreateAsyncScope();
            try
            {
                var registered = scope.ServiceProvider.GetService(type);
                var handler = registered ?? ActivatorUtilities.CreateInstance(scope.ServiceProvider, type);
                var own = registered is null ? handler : null;
                return ((IProjectionHandler)handler, new HandlerScope(scope, own));
            }
            catch
            {
                _ = scope.DisposeAsync().AsTask();
                throw;
            }
        };
    }

    // A scope only disposes what it has created itself.
    private sealed class HandlerScope(AsyncServiceScope scope, object? own) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await using var services = scope.ConfigureAwait(false);
            if (own is IAsyncDisposable later) await later.DisposeAsync().ConfigureAwait(false);
            else (own as IDisposable)?.Dispose();
        }
    }
}
