using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Persistence;
using static RaftAkka.Cluster.Tests.Erasing.WordBook;

namespace RaftAkka.Cluster.Tests.Erasing;

/// <summary>Makes an entity erase itself in one of many ways. It answers with "gone".</summary>
internal sealed record Forget(string Way);

internal sealed record Forgotten(string Way);

/// <summary>A plain entity that stores words, and erases itself.</summary>
internal sealed class ForgetfulActor : ReceivePersistentActor
{
    private readonly RaftPersistence _journal = RaftPersistence.Get(Context.System);
    private IActorRef _caller = ActorRefs.Nobody;
    private string _words = "";

    public ForgetfulActor(string id)
    {
        PersistenceId = id;
        Recover<string>(word => _words += word);
        Command<Read>(_ => Sender.Tell(_words));
        Command<Write>(write => Persist(write.Word, OnStored));
        CommandAsync<Forget>(forget => forget.Way == "from an async handler", async forget =>
        {
            await Task.Yield();
            OnForget(forget.Way);
        });
        Command<Forget>(forget => OnForget(forget.Way));
        Command<bool>(_ => _caller.Tell("gone"));
        Command<Forgotten>(result => result.Way == "Persist", _ => Persist("gone", OnStored));
        Command<Forgotten>(result => result.Way == "PersistAsync", _ => PersistAsync("gone", OnStored));
        Command<Forgotten>(result => result.Way == "left to the next state", _ => Sender.Tell("gone"));
    }

    public override string PersistenceId { get; }

    private void OnStored(string word) => Sender.Tell(_words += word);

    private void OnForget(string way)
    {
        switch (way)
        {
            case "caller in a field":
                _caller = Sender;
                _journal.EraseAsync(PersistenceId).PipeTo(Self);
                break;
            case "piped to the caller":
                _journal.EraseAsync(PersistenceId).PipeTo(Sender, success: _ => "gone");
                BecomeStacked(() => CommandAny(_ => Stash.Stash()));
                break;
            case "after a write":
                Persist("last", _ => OnForget("Become"));
                break;
            case "Persist" or "PersistAsync":
                Pipe(way);
                break;
            case "left to the next state":
                Pipe(way);
                Become(() => Command<Write>(_ => Stash.Stash()));
                break;
            default:
                BecomeStacked(Erasing);
                Pipe(way);
                break;
        }
    }

    private void Pipe(string way)
    {
        var task = way switch
        {
            "with others and a purge" => EraseAndPurgeAsync(),
            "continuing on a thread of the TestKit" => EraseOnThreadOfAsync(Sender),
            "WhenAll" => Task.WhenAll(_journal.EraseAsync(PersistenceId), _journal.EraseAsync("another")),
            _ => _journal.EraseAsync(PersistenceId, cancellationToken: new(canceled: way == "canceled")),
        };
        task.PipeTo(Self, Sender, success: () => new Forgotten(way));
    }

    private async Task EraseAndPurgeAsync()
    {
        await _journal.EraseAsync("another");
        await _journal.EraseAsync(PersistenceId);
        await _journal.PurgeAsync();
    }

    // Akka's TestKit makes its test actor the current one of a pool's thread, and never undoes that.
    private async Task EraseOnThreadOfAsync(IActorRef testActor)
    {
        await _journal.EraseAsync("another");
        var erase = Task.CompletedTask;
        ((ActorCell)((ActorRefWithCell)testActor).Underlying)
            .UseThreadContext(() => erase = _journal.EraseAsync(PersistenceId));
        await erase;
    }

    private void Erasing()
    {
        CommandAsync<Forgotten>(result => result.Way == "to an async handler", async _ =>
        {
            await _journal.EraseAsync("another");
            Finish("gone");
        });
        Command<Forgotten>(result => result.Way == "never switching back", _ => Sender.Tell("gone"));
        Command<Forgotten>(result =>
        {
            Finish("gone");
            if (result.Way == "Passivate") Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            if (result.Way == "Stop") Context.Stop(Self);
            if (result.Way == "throwing afterwards") throw new InvalidOperationException("Restart me.");
        });
        Command<Status.Failure>(_ => Finish("failed"));
        CommandAny(_ => Stash.Stash());
    }

    private void Finish(string answer)
    {
        Sender.Tell(answer);
        UnbecomeStacked();
        Stash.UnstashAll();
    }
}
