using RaftAkka.Client;
using RaftAkka.Typed;

namespace Manual;

public sealed class BankTeller(StateMachineClient<BankCommand, Receipt> bank)
{
    public async Task<decimal> PayAsync(string from, string to, decimal amount)
    {
        var receipt = await bank.ExecuteAsync(new Transfer(from, to, amount));
        if (!receipt.Done) throw new InvalidOperationException(receipt.Text);

        var account = await bank.QueryAsync(new FindAccount(from));
        return account?.Balance ?? 0;
    }
}
