using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Testing.Disks;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// The time from a new process's start to its first recovery, on a journal with one stored class and on one
/// with many. The difference is what the comparison with the catalog costs.
/// </summary>
internal static class CatalogRun
{
    public const int ClassesMax = 512;

    private static readonly Type[] Members =
    [
        typeof(int), typeof(long), typeof(decimal), typeof(Guid), typeof(string), typeof(DateTimeOffset),
        typeof(string[]), typeof(Line),
    ];

    public static async Task RunAsync(int classes, int rounds)
    {
        using var folder = new TempFolder();
        await StartProcessAsync(folder["one"], stores: 1);
        await StartProcessAsync(folder["many"], stores: classes);

        var (one, many) = (new List<double>(), new List<double>());
        for (var round = 0; round < rounds; round++)
        {
            one.Add(await StartProcessAsync(folder["one"], stores: 0));
            many.Add(await StartProcessAsync(folder["many"], stores: 0));
        }

        Console.WriteLine("| stored classes | ms to the first recovery: median | least | most |");
        Console.WriteLine("|---:|---:|---:|---:|");
        foreach (var (count, times) in new[] { (1, one), (classes, many) })
            Console.WriteLine(
                $"| {count} | {PairedFigures.Percentile(times, 50):F0} | {times.Min():F0} "
                + $"| {times.Max():F0} |");
    }

    /// <summary>Is one such process. It prints the milliseconds, and then stores so many classes.</summary>
    public static async Task StartAsync(string directory, int stores)
    {
        var clock = Stopwatch.StartNew();
        var typed = new TypedValueOptions(typeof(Line).Assembly)
        {
            Includes = type => type.DeclaringType == typeof(CatalogRun),
        };
        using var host = new HostBuilder().ConfigureServices(services => services.AddAkka(
            "catalog", akka => akka.WithTypedValues(typed).WithRaftPersistence(directory)
                .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend))).Build();
        await host.StartAsync();
        var writer = host.Services.GetRequiredService<ActorSystem>().ActorOf(Props.Create<Writer>());
        await writer.Ask<bool>("recovered?");
        Console.WriteLine(clock.ElapsedMilliseconds.ToString(CultureInfo.InvariantCulture));

        var classes =
            from first in Members
            from second in Members
            from third in Members
            select typeof(Changed<,,>).MakeGenericType(first, second, third);
        foreach (var type in classes.Take(stores)) await writer.Ask<bool>(Activator.CreateInstance(type)!);
        await host.StopAsync();
    }

    private static async Task<double> StartProcessAsync(string directory, int stores)
    {
        string[] arguments = [typeof(Line).Assembly.Location, "catalog-start", directory, $"{stores}"];
        using var process =
            Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return double.Parse(output, CultureInfo.InvariantCulture);
    }

    internal sealed record Line(string Item, int Count = 1);

    internal sealed record Changed<T1, T2, T3>
    {
        public T1? First { get; init; }

        public T2? Second { get; init; }

        public T3? Third { get; init; }

        public int TaxPercent { get; init; } = 19;
    }

    // Each process has a new id, so that it replays nothing.
    private sealed class Writer : ReceivePersistentActor
    {
        public Writer()
        {
            Command<string>(_ => Sender.Tell(true));
            CommandAny(next => Persist(next, _ => Sender.Tell(true)));
        }

        public override string PersistenceId { get; } = $"writer-{Guid.NewGuid()}";
    }
}
