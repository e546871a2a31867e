using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace Manual;

/// <summary>Sells seats. A sale changes the seat and the guest's bill together, or neither.</summary>
public sealed class BoxOffice(IKeyValueClient store)
{
    public async Task<string> SellAsync(string seat, string guest)
    {
        var sale = await store.TransactAsync(new Transaction
        {
            If = [Condition.Absent($"seats/{seat}")],
            Then = [Operation.Put($"seats/{seat}", guest), Operation.Put($"bills/{guest}/{seat}", "20")],
            Else = [Operation.Get($"seats/{seat}")],
        });
        if (sale.Succeeded) return guest;

        var taken = (RangeResult)sale.Results[0];
        return taken.Entry!.ValueText;
    }

    // A transaction that only reads costs as much as one get, and all its answers are from the same revision.
    public async Task<(long Seats, long Bills)> CountAsync()
    {
        var counts = await store.TransactAsync(new Transaction
        {
            Then =
            [
                Operation.Range(new RangeQuery(KeyRange.Prefix("seats/")) { CountOnly = true }),
                Operation.Range(new RangeQuery(KeyRange.Prefix("bills/")) { CountOnly = true }),
            ],
        });
        return (((RangeResult)counts.Results[0]).Count, ((RangeResult)counts.Results[1]).Count);
    }
}
