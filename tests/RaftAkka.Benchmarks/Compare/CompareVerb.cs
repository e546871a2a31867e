using System.Globalization;
using RaftAkka.Benchmarks.Fleet;
using RaftAkka.Benchmarks.Peers;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>Runs the comparison that the command line selects, and prints the report.</summary>
internal static class CompareVerb
{
    /// <summary>Measures only RaftAkka, once.</summary>
    public static Task OursAsync(bool reads, int seconds, int valueBytes) =>
        ShowAsync([RaftAkkaPeer.Kind], one => one.Reads == reads, seconds, repeats: 1, valueBytes);

    /// <summary>Writes with TLS and without, in turn, with 1000 in flight.</summary>
    public static async Task TlsAsync(int seconds, int pairs, int warmUpSeconds)
    {
        var settings = new BenchSettings { WarmUp = TimeSpan.FromSeconds(warmUpSeconds), Duration = TimeSpan.FromSeconds(seconds) };
        Case[] cases = [new(Reads: false, InFlight: 1000)];
        CompareRun.Write(
            await new CompareRun([RaftAkkaPeer.Kind, RaftAkkaPeer.KindWithTls], cases, settings).RunAsync(pairs), Console.Out);
    }

    /// <summary>Measures the selected systems, or all installed ones.</summary>
    public static async Task<int> RunAsync(Arguments arguments)
    {
        var (only, cases) = (arguments.Option("--only")?.Split(','), arguments.Option("--cases")?.Split(','));
        PeerKind[] all = [RaftAkkaPeer.Kind, EtcdPeer.Kind, DotNextPeer.Kind, EtcdPeer.KindOfEndpoint];
        if (!AreKnown(only, [.. all.Select(kind => kind.Name), "none"]) || !AreKnown(cases, [.. Case.All.Select(one => one.Name)]))
            return 2;

        var peers = all.Where(kind => only?.Contains(kind.Name, StringComparer.OrdinalIgnoreCase) ?? true).ToList();
        if (peers.Contains(EtcdPeer.Kind) && !EtcdPeer.IsInstalled)
        {
            Console.Error.WriteLine("etcd is not installed, so it is left out: 'apt-get install etcd-server' installs it.");
            peers.Remove(EtcdPeer.Kind);
        }

        peers.AddRange(arguments.Option("--builds")?.Split(',').Select(RaftAkkaPeer.KindOf) ?? []);
        var (seconds, repeats) = (arguments.Number("--seconds", 10), arguments.Number("--repeats", 3));
        var measured = await ShowAsync(
            peers, one => cases?.Contains(one.Name, StringComparer.OrdinalIgnoreCase) ?? true, seconds, repeats, valueBytes: 256);
        foreach (var kind in peers) Console.WriteLine($"{kind.Name}: {kind.How}.");

        Measured[] points = [.. measured.Where(one => !one.Case.IsFresh && one.System != Floor.Name)];
        if (points.Length == 0) return 0;

        var file = arguments.Option("--plot") ?? "compare.svg";
        var date = DateTimeOffset.UtcNow.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        await File.WriteAllTextAsync(file, Plot.Draw(
            points,
            $"{date}, {Environment.ProcessorCount} cores, three servers and the client on one machine, values of 256 bytes, "
            + $"medians of {repeats} runs of {seconds} s"));
        Console.WriteLine($"The plot is in {Path.GetFullPath(file)}.");
        return 0;
    }

    private static bool AreKnown(string[]? names, string[] known)
    {
        if (names?.Except(known, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is not { } unknown) return true;

        Console.Error.WriteLine($"Unknown name '{unknown}'. Choose from {string.Join(", ", known)}.");
        return false;
    }

    private static async Task<IReadOnlyList<Measured>> ShowAsync(
        IReadOnlyList<PeerKind> peers, Func<Case, bool> cases, int seconds, int repeats, int valueBytes)
    {
        var settings = new BenchSettings
        {
            ValueBytes = valueBytes, WarmUp = TimeSpan.FromSeconds(3), Duration = TimeSpan.FromSeconds(seconds),
        };
        var measured = await new CompareRun(peers, [.. Case.All.Where(cases)], settings).RunAsync(repeats);
        CompareRun.Write(measured, Console.Out);
        return measured;
    }
}
