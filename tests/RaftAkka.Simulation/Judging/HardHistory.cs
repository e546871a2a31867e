using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Judging;

/// <summary>
/// A history whose every order must be tried: cas and puts at once, and two reads that no order explains.
/// </summary>
internal static class HardHistory
{
    public static List<KeyOperation> WithoutAnOrder(int writers)
    {
        var history = new List<KeyOperation>();
        for (var process = 0; process < writers; process++)
        {
            var next = (process + 1) % writers;
            history.Add(KeyOperation.Cas(process, "k", $"{process}", $"{next}", true, 0, 100));
        }
        for (var process = 0; process < writers; process++)
            history.Add(KeyOperation.Put(writers + process, "k", $"{process}", 0, 100));
        history.Add(KeyOperation.Get(0, "k", "0", 101, 102));
        history.Add(KeyOperation.Get(0, "k", "1", 103, 104));
        return history;
    }
}
