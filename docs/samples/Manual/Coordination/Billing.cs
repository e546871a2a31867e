using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Recipes;

namespace Manual;

/// <summary>One process at a time computes the bill. A process that has lost the lock cannot store its result.</summary>
public sealed class Billing(IKeyValueClient store, Coordinator coordinator)
{
    public async Task<bool> RunAsync(Func<CancellationToken, Task<string>> compute, CancellationToken stop)
    {
        await using var hold = await coordinator.Lock("billing").AcquireAsync(stop);
        var bill = await compute(hold.Lost);
        var write = new Transaction { If = [hold.Guard], Then = [Operation.Put("bill", bill)] };
        return (await store.TransactAsync(write, cancellationToken: stop)).Succeeded;
    }
}
