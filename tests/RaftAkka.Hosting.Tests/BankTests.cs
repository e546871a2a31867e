using Manual;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests;

/// <summary>The bank of the documentation, on a real server.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class BankTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-bank-").FullName;
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Accounts_outlive_a_restart_from_a_snapshot()
    {
        var before = DateTimeOffset.UtcNow.AddMilliseconds(-1);
        Account? paid;
        using (var host = BankProgram.Build(_address, _directory))
        {
            await host.StartAsync();
            var bank = host.Services.GetRequiredService<StateMachineClient<BankCommand, Receipt>>();
            Assert.Equal(new Receipt(true, "5 to ann"), await bank.ExecuteAsync(new Deposit("ann", 5)));
            Assert.Equal(new Receipt(false, "refused"), await bank.ExecuteAsync(new Transfer("ann", "bea", 6)));
            Assert.Equal(3, await new BankTeller(bank).PayAsync("ann", "bea", 2));
            paid = await bank.QueryAsync(new FindAccount("bea"));
            Assert.InRange(paid!.LastChange, before, DateTimeOffset.UtcNow);

            await host.Services.GetRequiredService<RaftClient>().TakeSnapshotAsync(_address);
            await bank.ExecuteAsync(new Deposit("ann", 1));
            await host.StopAsync();
        }

        using var again = BankProgram.Build(_address, _directory);
        await again.StartAsync();
        var later = again.Services.GetRequiredService<StateMachineClient<BankCommand, Receipt>>();
        Assert.Equal(4, (await later.QueryAsync(new FindAccount("ann")))?.Balance);
        Assert.Equal(paid, await later.QueryAsync(new FindAccount("bea")));
        Assert.Null(await later.QueryAsync(new FindAccount("cid")));
        await again.StopAsync();
    }

    // An exception would stop every server.
    [Fact]
    public void Invalid_input_is_refused_without_an_exception()
    {
        var bank = new Bank();
        BankCommand[] invalid =
        [
            new Deposit(null!, 1), new Deposit("ann", decimal.MaxValue), new Deposit("ann", 0), new Transfer(null!, "ann", 1),
            new Transfer("ann", null!, 1), new Transfer("ann", "bea", -1),
        ];

        Assert.All(invalid, command => Assert.Equal(new Receipt(false, "refused"), bank.Apply(command, default)));
        Assert.Empty(bank.State);
    }
}
