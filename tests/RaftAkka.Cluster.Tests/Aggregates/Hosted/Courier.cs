using System.Collections.Concurrent;
using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

internal sealed record Dispatch(string Region, string To, IReadOnlyList<Packet> Packets) : ICommand;

internal sealed record DeliverIn(TimeSpan Delay) : ICommand;

internal sealed record GetDelivered : IQuery<ImmutableList<string>>;

/// <summary>Its handler throws in so many attempts.</summary>
internal sealed record Packet(string Content, int Failures = 0)
{
    /// <summary>Whether its handler erases its own aggregate, and sends its shelf to the heir.</summary>
    public bool Erases { get; init; }
}

internal sealed record Delivered(string Content);

internal sealed record Shelf(ImmutableList<string> Contents);

/// <summary>Counts the runs of handlers, and lets a test hold them.</summary>
internal sealed class Depot
{
    private readonly ConcurrentDictionary<string, int> _runs = new();

    public Task Opened { get; set; } = Task.CompletedTask;

    public int RunsOf(string content) => _runs.GetValueOrDefault(content);

    public void Run(Packet packet)
    {
        if (_runs.AddOrUpdate(packet.Content, 1, (_, runs) => runs + 1) <= packet.Failures)
            throw new IOException("No van.");
    }
}

internal sealed class Courier : Aggregate<Shelf>
{
    public const string Name = "courier";

    public Courier(Depot depot, IAggregateClient<Courier> couriers)
        : base(new Shelf([]))
    {
        Handle<Dispatch>((_, dispatch) => dispatch.Packets.Aggregate(
            Store(new Delivered("sent")),
            (changes, packet) => changes.Send(Recipient.Entity(dispatch.Region, dispatch.To), packet)));
        Handle<DeliverIn>((_, order) => ScheduleReminder("later", new Packet("later"), order.Delay));
        HandleQuery<GetDelivered, ImmutableList<string>>((shelf, _) => shelf.Contents);
        HandleMessageAsync<Packet>(async (shelf, packet, context) =>
        {
            await depot.Opened;
            depot.Run(packet);
            var delivery = Store(new Delivered($"{packet.Content} {context.Attempt}"));
            if (!packet.Erases) return delivery;

            await couriers.EraseAsync(context.Id);
            return delivery.Send<Courier>("heir", new Packet(string.Concat(shelf.Contents)));
        });
    }

    protected override Shelf Apply(Shelf state, object stored) =>
        new(state.Contents.Add(((Delivered)stored).Content));
}
