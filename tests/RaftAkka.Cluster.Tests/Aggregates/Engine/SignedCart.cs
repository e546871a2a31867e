using Akka.Persistence.Journal;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>Stores each item as an event. The answer has the versions before and after them.</summary>
internal sealed record AddEvents(IReadOnlyList<string> Items) : ICommand<string>;

/// <summary>Stores two items as one event, which its adapter splits.</summary>
internal sealed record AddPair(string First, string Second) : ICommand;

internal sealed record PairAdded(string First, string Second);

/// <summary>Adds what its handler knows as an item, and goes on as a message to the next cart.</summary>
internal sealed record Sign(IReadOnlyList<string> Next) : ICommand, IQuery<string>;

internal sealed record Mail(int Length) : ICommand;

/// <summary>Sends a <see cref="Flood"/> as a message, whose handler stores and sends so much.</summary>
internal sealed record Flood(int Events, int Messages = 0) : ICommand;

/// <summary>Stores, sends and schedules in the name of another user, or of none.</summary>
internal sealed record Offer(string? User) : ICommand;

/// <summary>Adds its sender as an item, and is then sent again as a message and as a reminder.</summary>
internal sealed record Trace(int Hops) : ICommand;

/// <summary>Cancels a reminder, and sends a message that no aggregate gets.</summary>
internal sealed record Tidy : ICommand;

internal sealed class PairSplitter : IReadEventAdapter
{
    public static readonly string Settings = $$"""
        event-adapters.pairs = "{{typeof(PairSplitter).AssemblyQualifiedName}}"
        event-adapter-bindings { "{{typeof(PairAdded).AssemblyQualifiedName}}" = pairs }
        """;

    public IEventSequence FromJournal(object evt, string manifest) =>
        EventSequence.Create(new Added([((PairAdded)evt).First]), new Added([((PairAdded)evt).Second]));
}

/// <summary>Its handlers show the version and the headers of their context.</summary>
internal sealed class SignedCart : Cart
{
    public SignedCart()
    {
        Handle<AddEvents, string>((_, add, context) => Store(add.Items.Select(item => new Added([item])))
            .ThenAnswer((_, version) => $"{context.Version} to {version}"));
        Handle<AddPair>((_, add) => Store(new PairAdded(add.First, add.Second)));
        Handle<Sign>(OnSign);
        HandleMessage<Sign>(OnSign);
        HandleQuery<Sign, string>((_, _, context) => Signature(context));
        Handle<Tidy>((_, _) => CancelReminder("later").Send(Recipient.Entity("nobody", "x"), new Gift("")));
        Handle<Flood>((_, flood) => Send<SignedCart>("bob", flood));
        HandleMessage<Flood>((_, flood) => Enumerable.Range(0, flood.Messages).Aggregate(
            Store(Enumerable.Repeat(new Added([]), flood.Events)),
            (changes, _) => changes.Send<SignedCart>("cy", new Gift(new string('x', 1500)))));
        Handle<Offer>((_, offer) => Put("offered").Send<SignedCart>("bob", new Sign([]))
            .WithHeaders(new() { ["user"] = "replaced" }).WithHeaders(new() { ["user"] = offer.User })
            .ScheduleReminder("later", new Sign([]), TimeSpan.Zero));
        Handle<Trace>(OnTrace);
        HandleMessage<Trace>(OnTrace);
        Handle<Mail>((_, mail) => Send<SignedCart>("bob", new Gift(new string('x', mail.Length))));
    }

    private static string Signature(HandlerContext context) =>
        $"{context.Headers["user"] ?? "nobody"} at {context.Version}";

    private Changes OnTrace(Contents cart, Trace trace, HandlerContext context)
    {
        var put = Put(context.SenderId ?? "nobody");
        return trace.Hops switch
        {
            0 => put.Send<SignedCart>("bob", new Trace(1)),
            1 => put.ScheduleReminder("later", new Trace(2), TimeSpan.Zero),
            _ => put,
        };
    }

    private Changes OnSign(Contents cart, Sign sign, HandlerContext context) => sign.Next switch
    {
        [] => Put(Signature(context)),
        ["later", ..] => Put(Signature(context))
            .ScheduleReminder("later", new Sign([.. sign.Next.Skip(1)]), TimeSpan.Zero),
        [var next, ..] => Put(Signature(context)).Send<SignedCart>(next, new Sign([.. sign.Next.Skip(1)])),
    };
}
