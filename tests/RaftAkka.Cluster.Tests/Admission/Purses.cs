using System.ComponentModel.DataAnnotations;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Admission;

internal sealed record Fill : ICommand<int>;

internal sealed record FillLater : ICommand;

internal sealed record CountCoins : IQuery<int>;

internal sealed record Filled;

/// <summary>The name of <see cref="Filled"/> in a later release.</summary>
internal sealed record ToppedUp;

internal sealed record Coins(int Count);

internal sealed record Notes(int Count);

internal abstract class Container<TState> : Aggregate<TState>
    where TState : notnull
{
    protected Container(TState empty, Func<TState, int> count)
        : base(empty)
    {
        Handle<Fill, int>((_, _) => Store(new Filled()).ThenAnswer(count));
        Handle<FillLater>((_, _) => ScheduleReminder("later", new Notes(1), TimeSpan.FromDays(1)));
        HandleMessage<Notes>((_, _) => NoChanges);
        HandleQuery<CountCoins, int>((state, _) => count(state));
    }
}

internal sealed class Purse() : Container<Coins>(new(0), coins => coins.Count)
{
    protected override Coins Apply(Coins state, object stored) => new(state.Count + 1);
}

/// <summary>Has the state of a <see cref="Purse"/>.</summary>
internal sealed class Pouch() : Container<Coins>(new(0), coins => coins.Count)
{
    protected override Coins Apply(Coins state, object stored) => new(state.Count + 1);
}

internal sealed class Safe() : Container<Notes>(new(0), notes => notes.Count)
{
    protected override Notes Apply(Notes state, object stored) => new(state.Count + 1);
}

/// <summary>A <see cref="Purse"/> with another class and state, whose code names its events.</summary>
internal class Jar() : Container<Notes>(new(0), notes => notes.Count)
{
    protected override Notes Apply(Notes state, object stored) =>
        stored is Filled ? new(state.Count + 1) : state;
}

internal sealed class TallJar : Jar;

/// <summary>Stores each event that it gets, and answers with their number.</summary>
internal sealed class Till : ReceivePersistentActor
{
    public Till(string id)
    {
        PersistenceId = id;
        RecoverAny(_ => { });
        CommandAny(stored => Persist(stored, _ => Sender.Tell(LastSequenceNr)));
    }

    public override string PersistenceId { get; }
}

internal static class Tills
{
    public static Task<long> StoreAsync(ActorSystem system, string id, object stored) =>
        system.ActorOf(Props.Create<Till>(id)).Ask<long>(stored, Patience.Limit);
}

internal sealed class Filling
{
    [Key]
    public string Key { get; set; } = "";
}

internal sealed class Fillings(DbContextOptions<Fillings> options) : DbContext(options)
{
    public DbSet<Filling> Rows => Set<Filling>();
}

internal sealed class FillingsHandler : IViewHandler<Fillings>
{
    public Task HandleAsync(EventEnvelope envelope, Fillings rows, CancellationToken cancellationToken)
    {
        rows.Add(new Filling { Key = $"{envelope.PersistenceId}/{envelope.SequenceNr}" });
        return Task.CompletedTask;
    }
}
