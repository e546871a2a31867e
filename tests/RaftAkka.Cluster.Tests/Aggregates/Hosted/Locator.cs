using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>The answer is the name of the instance that has handled it.</summary>
internal sealed record Locate : ICommand<string>;

/// <summary>Its handler waits for the test, and then calls an aggregate of another class.</summary>
internal sealed record Relay(string Id) : ICommand<string>;

/// <summary>What the handlers of one instance share with the test.</summary>
internal sealed class Site(string name)
{
    private int _relays;

    public string Name => name;

    public int Relays => Volatile.Read(ref _relays);

    public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task WaitAsync()
    {
        Interlocked.Increment(ref _relays);
        return Released.Task;
    }
}

/// <summary>It has services, so only a closed connection gives it a stand-in.</summary>
internal class Locator : Aggregate<Seats>
{
    public Locator(Site site)
        : base(new Seats([])) => Handle<Locate, string>((_, _) => NoChanges.ThenAnswer(_ => site.Name));

    protected override Seats Apply(Seats state, object stored) => state;
}

internal sealed class Relayer : Locator
{
    public Relayer(Site site, IAggregateClient<Locator> locators)
        : base(site) => HandleAsync<Relay, string>(async (_, relay, _) =>
    {
        await site.WaitAsync();
        var found = await locators.ExecuteAsync(relay.Id, new Locate());
        return NoChanges.ThenAnswer(_ => found);
    });
}

/// <summary>It has no services, so any silence gives it a stand-in.</summary>
internal sealed class Tally : Aggregate<Seats>
{
    public Tally()
        : base(new Seats([])) =>
        Handle<Book, int>((_, book) => Store(new SeatBooked(book.Guest)).ThenAnswer(all => all.Guests.Count));

    protected override Seats Apply(Seats state, object stored) => state.With(stored);
}
