using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Benchmarks.Operations;

/// <summary>Stores so many events.</summary>
internal sealed record Book(int Events) : ICommand;

internal sealed record GetBookings : IQuery<long>;

internal sealed record Booked(int Amount);

internal sealed record Bookings(long Count);

/// <summary>Counts its events, so a benchmark can check each answer.</summary>
internal sealed class Ledger : Aggregate<Bookings>
{
    public Ledger() : base(new Bookings(0))
    {
        Handle<Book>((_, book) => Store(Enumerable.Repeat<object>(new Booked(1), book.Events)));
        HandleQuery<GetBookings, long>((bookings, _) => bookings.Count);
    }

    protected override Bookings Apply(Bookings state, object stored) =>
        new(state.Count + ((Booked)stored).Amount);
}
