using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace Manual;

public static class BankSimulation
{
    public static SimulationReport Run(int seeds = 1000) => Simulator.Run(() => new Bank(), cluster =>
    {
        var (sent, confirmed) = (0, 0);   // Each seed has its own.
        cluster.AddUsers(4, async user =>
        {
            var bank = new StateMachineClient<BankCommand, Receipt>(user.Client);
            var (from, to) = (user.Pick("ann", "bea", "cid"), user.Pick("ann", "bea", "cid"));
            sent += 5;
            await bank.ExecuteAsync(new Deposit(from, 5));   // Throws if the outcome is unknown.
            confirmed += 5;
            await bank.ExecuteAsync(new Transfer(from, to, user.Random.Next(1, 20)));
            cluster.Require("a deposit opens an account", await bank.QueryAsync(new FindAccount(from)) is not null);
        });
        cluster.Always("no account is overdrawn", bank => bank.State.Values.All(account => account.Balance >= 0));
        cluster.Always("no money is created", bank => bank.State.Values.Sum(account => account.Balance) <= sent);
        cluster.AtEnd("no money is lost", bank => bank.State.Values.Sum(account => account.Balance) >= confirmed);
    }, new SimulationOptions { Seeds = seeds });
}
