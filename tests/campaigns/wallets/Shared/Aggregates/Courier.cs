using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

/// <summary>Sends a parcel to each of the couriers, which may repeat.</summary>
internal sealed record Dispatch(string[] To, Parcel Parcel) : ICommand<int>;

/// <summary>Sends a parcel to another courier, and schedules one for itself.</summary>
internal sealed record Probe(string To) : ICommand<int>;

/// <summary>Sends a message to each of so many archives.</summary>
internal sealed record WakeArchives(int Count) : ICommand<int>;

internal sealed record GetCourier : IQuery<CourierState>;

/// <param name="Kind">The name under which its delay is recorded.</param>
/// <param name="Number">Its position among the parcels of its recipient; 0 if that does not matter.</param>
/// <param name="IsSlow">Whether its handler awaits <see cref="Provider.Answer"/>.</param>
/// <param name="Outage">For how long after it was sent its handler fails.</param>
/// <param name="Sent">When it was sent, or is due.</param>
internal sealed record Parcel(
    string Kind, int Number = 0, bool IsSlow = false, TimeSpan Outage = default,
    DateTimeOffset Sent = default);

internal sealed record ParcelTaken(int Number);

/// <param name="Taken">The number of its parcels.</param>
/// <param name="Misplaced">The number of those that came twice, or out of their order.</param>
internal sealed record CourierState(int Taken, int Misplaced);

/// <summary>Sends and takes messages whose handlers are quick, slow or failing.</summary>
internal sealed class Courier : Aggregate<CourierState>
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    public Courier(Provider provider) : base(new CourierState(Taken: 0, Misplaced: 0))
    {
        Handle<Dispatch, int>((_, dispatch, context) =>
        {
            var parcel = dispatch.Parcel with { Sent = context.Now };
            return dispatch.To.Aggregate(NoChanges, (all, to) => all.Send<Courier>(to, parcel))
                .ThenAnswer(after => after.Taken);
        });
        Handle<Probe, int>((_, probe, context) =>
            Send<Courier>(probe.To, new Parcel("message", Sent: context.Now))
                .ScheduleReminder("deadline", new Parcel("deadline", Sent: context.Now + Deadline), Deadline)
                .ThenAnswer(after => after.Taken));
        Handle<WakeArchives, int>((_, wake, context) => Enumerable.Range(0, wake.Count)
            .Aggregate(NoChanges, (all, id) => all.Send<Archive>($"{id}", new Wake(ReplyTo: context.Id)))
            .ThenAnswer(after => after.Taken));
        HandleQuery<GetCourier, CourierState>((state, _) => state);
        HandleMessageAsync<Parcel>(async (_, parcel, context) =>
        {
            await provider.TakeAsync(parcel, context.CancellationToken);
            return Store(new ParcelTaken(parcel.Number));
        });
    }

    protected override CourierState Apply(CourierState state, object stored)
    {
        var isMisplaced = ((ParcelTaken)stored).Number is > 0 and var number && number != state.Taken + 1;
        return new(state.Taken + 1, state.Misplaced + (isMisplaced ? 1 : 0));
    }
}
