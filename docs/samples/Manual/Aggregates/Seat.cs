using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;

namespace Notes;

public sealed record HoldDue;
public sealed record OfferToNext;

public sealed record Queued(string User);
public sealed record HoldExpired;
public sealed record Offered(string User);

public sealed record SeatState(ImmutableList<string> Waiting);

/// <summary>The waiting list in docs/building/audit-trail.md.</summary>
public sealed class Seat : Aggregate<SeatState>
{
    public Seat() : base(new SeatState([]))
    {
        HandleMessage<HoldDue>((_, _, context) =>
            Store(new HoldExpired()).Send<Seat>(context.Id, new OfferToNext()));
        HandleMessage<OfferToNext>((seat, _, context) => seat.Waiting is not [var next, ..] ? NoChanges
            : Store(new Offered(next))
                .ScheduleReminder("hold", new HoldDue(), TimeSpan.FromMinutes(15))
                .WithHeaders(new(context.Headers) { ["user"] = next }));
    }

    protected override SeatState Apply(SeatState state, object stored) => stored switch
    {
        Queued queued => new(state.Waiting.Add(queued.User)),
        Offered offered => new(state.Waiting.Remove(offered.User)),
        _ => state,
    };
}
