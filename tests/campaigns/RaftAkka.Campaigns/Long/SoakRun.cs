using System.Diagnostics;
using System.Globalization;
using RaftAkka.Campaigns.Fleet;

namespace RaftAkka.Campaigns.Long;

/// <summary>Writes in a loop, and fails if the disk use exceeds a fixed limit.</summary>
internal static class SoakRun
{
    public static async Task<int> RunAsync(double minutes)
    {
        const int Keys = 1_000;
        const long BytesMax = 64_000_000;
        await using var fleet = await StateFleet.StartAsync(
            "segment-bytes = 1 MiB, "
            + "snapshots { every-entries = 5000, every-bytes = 4 MiB, keep-entries = 500, keep = 2 }");

        // Each snapshot has the store's history. With the default of 16 MiB, three take most of the limit.
        await fleet.Keys.ConfigureAsync(new() { HistoryBytesMax = 4 * 1024 * 1024 });
        var (watch, rounds, most) = (Stopwatch.StartNew(), 0L, 0L);
        while (watch.Elapsed.TotalMinutes < minutes)
        {
            await fleet.WriteAsync(2_000, Keys, 2_000);
            rounds++;
            for (var node = 0; node < fleet.Nodes.Count; node++)
                most = Math.Max(most, fleet.Nodes.DiskBytes(node));
            if (most <= BytesMax) continue;
            Console.WriteLine($"a disk holds {StateFleet.Mb(most)} MB after {rounds * 2_000:N0} writes: "
                + $"more than {StateFleet.Mb(BytesMax)} MB, whatever the time");
            return 1;
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{rounds * 2_000:N0} writes of 2,000 bytes in {watch.Elapsed.TotalMinutes:F1} minutes, "
            + $"{StateFleet.Mb(rounds * 2_000 * 2_000)} MB in all: "
            + $"no disk held more than {StateFleet.Mb(most)} MB"));
        return 0;
    }
}
