using System.Globalization;
using RaftAkka.Benchmarks.Peers;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Compare;

/// <summary>Runs the comparison that the command line selects, and prints the report.</summary>
internal static class CompareVerb
{
    private static readonly PeerKind[] Systems =
        [RaftAkkaPeer.Kind, EtcdPeer.Kind, DotNextPeer.Kind, EtcdPeer.KindOfEndpoint, RaftAkkaPeer.KindWithLeases];

    /// <summary>Measures only RaftAkka, once.</summary>
    public static Task OursAsync(bool reads, int seconds, int valueBytes) =>
        ShowAsync([RaftAkkaPeer.Kind], one => one.Reads == reads, seconds, repeats: 1, valueBytes);

    /// <summary>Compares two systems, or executables, in short turns.</summary>
    public static async Task<int> PairsAsync(Arguments arguments)
    {
        PeerKind[] all = [.. Systems, RaftAkkaPeer.KindWithTls];
        Case[] warm = [.. Case.All.Where(one => !one.IsFresh)];
        var (names, cases) = ((arguments.Option("--of") ?? "RaftAkka,dotNext").Split(','), arguments.Option("--cases")?.Split(','));
        if (names.Length != 2) Console.Error.WriteLine("--of needs two names, such as RaftAkka,etcd.");
        if (names.Length != 2
            || !AreKnown([.. names.Where(name => !File.Exists(name))], [.. all.Select(kind => kind.Name)])
            || !AreKnown(cases, [.. warm.Select(one => one.Name)]))
            return 2;

        PeerKind[] kinds = [.. names.Select(name => File.Exists(name)
            ? RaftAkkaPeer.KindOf(name)
            : all.First(kind => kind.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))];
        if (kinds.Contains(EtcdPeer.Kind) && !EtcdPeer.IsInstalled)
        {
            Console.Error.WriteLine("etcd is not installed: 'apt-get install etcd-server' installs it.");
            return 2;
        }

        var selected = warm.Where(one => cases?.Contains(one.Name, StringComparer.OrdinalIgnoreCase) ?? true);
        return await PairsRun.ShowAsync(kinds[0], kinds[1], selected, Math.Max(1, arguments.At(1, 15))) ? 0 : 1;
    }

    /// <summary>Measures the selected systems, or all installed ones.</summary>
    public static async Task<int> RunAsync(Arguments arguments)
    {
        var (only, cases) = (arguments.Option("--only")?.Split(','), arguments.Option("--cases")?.Split(','));
        if (!AreKnown(only, [.. Systems.Select(kind => kind.Name), "none"]) || !AreKnown(cases, [.. Case.All.Select(one => one.Name)]))
            return 2;

        var peers = Systems.Where(kind => only?.Contains(kind.Name, StringComparer.OrdinalIgnoreCase) ?? true).ToList();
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
