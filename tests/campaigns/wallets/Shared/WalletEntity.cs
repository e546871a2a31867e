using Akka.Actor;
using RaftAkka.Cluster.Entities;

namespace Wallets;

internal sealed record WalletState(int Deposits);

/// <summary>The <see cref="Wallet"/> as an entity: each command has an id.</summary>
internal sealed class WalletEntity : PersistentEntity<WalletState>
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    public WalletEntity(string id) : base(Wallet.PersistenceIdOf(id), new WalletState(Deposits: 0)) =>
        Command<Deposit>(OnDeposit);

    public static Props Create(string id) => Props.Create(() => new WalletEntity(id));

    public static async Task<IResult> DepositAsync(IActorRef region, Deposit deposit) =>
#if WITHOUT_COMMAND_IDS
        Results.Ok(await region.AskEntityAsync<Receipt>(deposit, AskTimeout));
#else
        Results.Ok(await region.AskEntityAsync<Receipt>(deposit, EntityCommandId.New(), AskTimeout));
#endif

    protected override WalletState Apply(WalletState state, object stored) => new(state.Deposits + 1);

#if !WITHOUT_COMMAND_IDS
    protected override object AnswerForRepetition(object command) =>
        ((Deposit)command).ToEvent().ToReceipt(State.Deposits);
#endif

    private void OnDeposit(Deposit deposit)
    {
        var deposited = deposit.ToEvent();
        StoreAll([deposited], reminders: [], () => Answer(deposited.ToReceipt(State.Deposits)));
    }
}
