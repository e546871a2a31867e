using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;

namespace RaftAkka.Persistence.Handling;

/// <summary>The scope of dependency injection in which one handler lives.</summary>
internal sealed class HandlerScope(AsyncServiceScope scope, object? own) : IAsyncDisposable
{
    /// <summary>Without the application's services, a constructor can only take the actor system.</summary>
    public static IServiceProvider ServicesOf(ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? DependencyResolver.For(system).Resolver.GetService<IServiceProvider>()
            : new ServiceCollection().AddSingleton(system).BuildServiceProvider();

    /// <summary>Creates a handler of a type, which needs no registration, in a new scope.</summary>
    public static (THandler, IAsyncDisposable?) Create<THandler>(IServiceProvider services, Type type)
    {
        var scope = services.CreateAsyncScope();
        try
        {
            var registered = scope.ServiceProvider.GetService(type);
            var handler = registered ?? ActivatorUtilities.CreateInstance(scope.ServiceProvider, type);
            var own = registered is null ? handler : null;
            return ((THandler)handler, new HandlerScope(scope, own));
        }
        catch
        {
            _ = scope.DisposeAsync().AsTask();
            throw;
        }
    }

    // A scope only disposes what it has created itself.
    public async ValueTask DisposeAsync()
    {
        await using var services = scope.ConfigureAwait(false);
        if (own is IAsyncDisposable later) await later.DisposeAsync().ConfigureAwait(false);
        else (own as IDisposable)?.Dispose();
    }
}
