using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Views;

namespace Wallets;

internal sealed record Enroll(string Owner) : ICommand<int>;

internal sealed record Remit(int Number, string To) : ICommand<int>;

internal sealed record Remittance(int Number);

/// <summary>Tells an auditor that a remittance has arrived, because its recipient may be erased.</summary>
internal sealed record RemittanceReceipt(int Number);

internal sealed record Enrolled(string Owner);

internal sealed record SavingsChanged(int Number, int Change);

internal sealed record SaverState(string? Owner, int Balance);

/// <summary>An account with its owner's name. The ids that begin with "auditor" keep receipts.</summary>
internal sealed class Saver : Aggregate<SaverState>
{
    public const string Name = "saver";

    private const int Auditors = 8;

    public Saver() : base(new SaverState(Owner: null, Balance: 0))
    {
        Handle<Enroll, int>((_, enroll) =>
            Store(new Enrolled(enroll.Owner)).ThenAnswer(after => after.Balance));
        Handle<Remit, int>((_, remit) => Store(new SavingsChanged(remit.Number, -1))
            .Send<Saver>(remit.To, new Remittance(remit.Number))
            .ThenAnswer(after => after.Balance));
        HandleMessage<Remittance>((_, sent) => Store(new SavingsChanged(sent.Number, 1))
            .Send<Saver>($"auditor-{sent.Number % Auditors}", new RemittanceReceipt(sent.Number)));
        HandleMessage<RemittanceReceipt>((_, receipt) => Store(new SavingsChanged(receipt.Number, 0)));
    }

    /// <summary>The numbers of the remittances that have arrived.</summary>
    public static async IAsyncEnumerable<int> ReadReceiptsAsync(IAggregateClient<Saver> savers)
    {
        for (var auditor = 0; auditor < Auditors; auditor++)
            await foreach (var one in savers.ReadEventsAsync($"auditor-{auditor}"))
                yield return ((SavingsChanged)one.Event).Number;
    }

    protected override SaverState Apply(SaverState state, object stored) => stored is Enrolled enrolled
        ? state with { Owner = enrolled.Owner }
        : state with { Balance = state.Balance + ((SavingsChanged)stored).Change };
}

[Index(nameof(Owner))]
internal sealed record SaverRow(string Id, string Owner);

internal sealed class SaverList(DbContextOptions<SaverList> options) : DbContext(options)
{
    public DbSet<SaverRow> Savers => Set<SaverRow>();
}

internal sealed class SaverRows : IErasingViewHandler<SaverList>
{
    public Task HandleAsync(EventEnvelope envelope, SaverList list, CancellationToken token)
    {
        list.Add(new SaverRow(envelope.PersistenceId, ((Enrolled)envelope.Event).Owner));
        return Task.CompletedTask;
    }

    public Task EraseAsync(string id, SaverList list, CancellationToken token) =>
        Queryable.Where(list.Savers, row => row.Id == id).ExecuteDeleteAsync(token);
}
