using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace Manual;

public static class SeatHistory
{
    public static async Task<string?> GuestAtAsync(IKeyValueClient store, string seat, long revision)
    {
        try
        {
            var seats = await store.RangeAsync(new RangeQuery($"seats/{seat}") { Revision = revision });
            return seats.Entry?.ValueText ?? "nobody";
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.Compacted)
        {
            return null;   // Too long ago.
        }
    }
}
