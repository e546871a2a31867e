using RaftAkka.Cluster.Aggregates.Naming;
using RaftAkka.Cluster.Tests.Together;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// The journal's machine with two more commands, a backup and a restore. So a restore happens under living
/// instances. The judge hears of each command when the first server applies it.
/// </summary>
internal sealed class BankJournal(Func<BankJudge> judge, DeliveryBug bug) : WrappedJournal, ILocalJournal
{
    public const byte Backup = (byte)'b', Restore = (byte)'r';

    private static readonly byte[] FirstStart = new ChangeCatalog(CatalogEntry.Encode(
        [new AggregateEntry("virtual", nameof(Account), null, "account", "account-", "account").ToEntry()]))
        .Encode();

    private Func<IStateView?>? _tryOpen;

    public ReplicaFeed Feed => Machine.Feed!;

    public long? LastOffset => ((IJournalEnd)Machine).LastOffset;

    public void OfferViews(Func<IStateView?> tryOpen) => Feed.Views.Offer(_tryOpen = tryOpen);

    public IStateView? TryOpenView() => _tryOpen?.Invoke();

    public override ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        bug.InAnswer(query, Machine.Query(query, view));

    public bool CheckState()
    {
        judge().CheckState(State);
        return true;
    }

    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var backup = new StateBackup(Machine, State);
        var count = backup.Add('c', 1);
        if (count == 1)
        {
            // No restore goes back behind the application's first start.
            Machine.Apply(command with { Body = FirstStart });
            Machine.EndBatch(default);
            backup.Take();
        }

        var own = command.Body.Span is [Backup or Restore] ? command.Body.Span[0] : 0;
        if (own == Backup) backup.Take();
        if (own == Restore) backup.Restore(count);
        var result = own == 0 ? bug.Apply(command, Machine, State) : default;

        // A simulated disk may fail up to here, and another server then is the first.
        Machine.EndBatch(default);
        if (judge().Applied >= count) return result;

        if (own == Backup) judge().OnBackup(count);
        if (own == Restore) judge().OnRestore(count, State);
        if (own == 0 && CommandCheck.Decode(command.Body) is var request)
            judge().OnCommand(count, request, ReplyCodec.Decode(request, result), State);
        return result;
    }
}
