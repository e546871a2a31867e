using Microsoft.EntityFrameworkCore;

namespace Shop;

public static class OrderLookups
{
    /// <summary>Only the transaction waits for the journal, and all lookups see its state.</summary>
    public static async Task<int> AddUpAsync(OrderList list, IEnumerable<string> ids)
    {
        await using var transaction = await list.Database.BeginTransactionAsync();
        var total = 0;
        foreach (var id in ids)
            total += await list.Orders.Where(order => order.Id == id).SumAsync(order => order.Amount);
        return total;
    }
}
