using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

internal sealed record Fill : ICommand<int>;

internal sealed record GetLength : IQuery<int>;

/// <summary>The archive answers with a parcel, so its courier counts the archives that have loaded.</summary>
internal sealed record Wake(string ReplyTo);

internal sealed record Filled(string Text);

internal sealed record ArchiveState(string Text);

/// <summary>An aggregate whose one event has 1 MB in the journal, and twice as much in memory.</summary>
internal sealed class Archive : Aggregate<ArchiveState>
{
    public Archive() : base(new ArchiveState(""))
    {
        Handle<Fill, int>((_, _) =>
            Store(new Filled(new string('x', 1_000_000))).ThenAnswer(after => after.Text.Length));
        HandleQuery<GetLength, int>((state, _) => state.Text.Length);
        HandleMessage<Wake>((_, wake, context) =>
            Send<Courier>(wake.ReplyTo, new Parcel("awake", Sent: context.Now)));
    }

    protected override ArchiveState Apply(ArchiveState state, object stored) => new(((Filled)stored).Text);
}
