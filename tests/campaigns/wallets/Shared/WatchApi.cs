using System.Collections.Concurrent;
using Akka.Actor;

namespace Wallets;

/// <summary>The routes with which one copy watches an actor of another, through Akka's DeathWatch.</summary>
internal static class WatchApi
{
    private static readonly ConcurrentDictionary<string, bool> Ended = new();

    public static void MapWatches(this WebApplication app)
    {
        app.MapPost("/watched/{name}", (string name, ActorSystem system) => system
            .ActorOf(Props.Empty, name).Path
            .ToSerializationFormatWithAddress(((ExtendedActorSystem)system).Provider.DefaultAddress));
        app.MapDelete("/watched/{name}", (string name, ActorSystem system) =>
            system.ActorSelection($"/user/{name}").Tell(PoisonPill.Instance));
        app.MapPost("/watches/{name}", async (string name, string path, ActorSystem system) =>
        {
            var watched = ((ExtendedActorSystem)system).Provider.ResolveActorRef(path);
            await system.ActorOf(Props.Create<Watcher>(name, watched)).Ask(new Identify(null));
        });
        app.MapGet("/watches/{name}", (string name) => Ended.ContainsKey(name));
    }

    private sealed class Watcher(string name, IActorRef watched) : UntypedActor
    {
        protected override void PreStart() => Context.Watch(watched);

        protected override void OnReceive(object message)
        {
            if (message is not Terminated) return;

            Ended[name] = true;
            Context.Stop(Self);
        }
    }
}
