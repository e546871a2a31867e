using Akka.Actor;
using RaftAkka.KeyValue.Actors;
using RaftAkka.KeyValue.Data;

namespace Manual;

public sealed class PriceTicker : ReceiveActor
{
    public PriceTicker(IActorRef store, IActorRef display)
    {
        store.Tell(new WatchKeys(KeyRange.Prefix("prices/"), Self));
        Receive<WatchStarted>(_ => display.Tell("live"));
        Receive<RevisionChanges>(revision =>
        {
            foreach (var change in revision.Changes) display.Tell($"{change.KeyText}: {change.ValueText}");
            Sender.Tell(WatchAck.Instance);   // Without it, no further change arrives.
        });
        Receive<WatchEnded>(_ => Context.Stop(Self));
        Receive<Status.Failure>(_ => Context.Stop(Self));
    }
}
