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
        Handle<Mail>((_, mail) => Send<SignedCart>("bob", new Gift(new string('x', mail.Length))));
    }

    private static string Signature(HandlerContext context) =>
        $"{context.Headers["user"] ?? "nobody"} at {context.Version}";

    private Changes OnSign(Contents cart, Sign sign, HandlerContext context) => sign.Next switch
    {
        [] => Put(Signature(context)),
        ["later", ..] => Put(Signature(context))
            .ScheduleReminder("later", new Sign([.. sign.Next.Skip(1)]), TimeSpan.Zero),
        [var next, ..] => Put(Signature(context)).Send<SignedCart>(next, new Sign([.. sign.Next.Skip(1)])),
    };
}
