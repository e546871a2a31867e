using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>The CPU time of typed values and of Akka's default JSON, which take turns.</summary>
internal static class SerializerRun
{
    private const int Items = 10_000;
    private const int ThreadCpuClock = 3;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(50);

    private enum Stage { Open, Paid, Shipped }

    public static void Run(int rounds)
    {
        var options = new TypedValueOptions(typeof(SerializerRun).Assembly)
        {
            Includes = type => type.DeclaringType == typeof(SerializerRun),
        };
        var quiet = BootstrapSetup.Create().WithConfig("akka.loglevel = WARNING");
        using var typed = (ExtendedActorSystem)ActorSystem.Create("typed", options.ToSetup().And(quiet));
        using var json = (ExtendedActorSystem)ActorSystem.Create("json", quiet);
        List<(string Row, bool IsTyped, Action Work)> turns =
        [
            .. from sample in Samples().Concat(LongCollections())
               from isWrite in (bool[])[true, false]
               from system in (ExtendedActorSystem[])[typed, json]
               select (
                   $"{sample.Name}: {(isWrite ? "write" : "read")}, µs", system == typed,
                   WorkOf(system.Serialization, sample.Value, isWrite)),
        ];

        // The compiler optimizes the code during the first two rounds.
        var figures = new PairedFigures("typed values", "Akka's JSON");
        for (var round = -2; round < rounds; round++)
            foreach (var (row, isTyped, work) in turns)
                if (MicrosecondsOf(work) is var time && round >= 0) figures.Add(row, isTyped, time);
        figures.Print();
    }

    private static IEnumerable<(string Name, object Value)> Samples()
    {
        var lines = Enumerable.Range(0, Items).Select(at => new Line($"item-{at}", at % 7, 9.90m)).ToList();
        var time = new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

        yield return ("an event with a number", new Deposited(30));
        yield return ("an event with two texts", new Renamed("order-4711", "Ann Smith"));
        yield return (
            "an event with seven members and a list",
            new Placed(Guid.NewGuid(), "Ann Smith", time, Stage.Paid, [.. lines[..3]], true, Note: null));
        yield return ("an event with JSON callbacks", new Greeted { Name = "Ann Smith", Count = 3 });
        yield return ("a snapshot of 10,000 records", new Catalog(lines.ToDictionary(line => line.Item)));
        yield return ("a snapshot of 10,000 mutable objects", HallOf(hasCycles: false));
        yield return ("the same, each with a reference to its parent", HallOf(hasCycles: true));
    }

    private static IEnumerable<(string Name, object Value)> LongCollections()
    {
        var (random, start) = (new Random(1), new DateTime(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc));

        yield return ListOf("doubles with all digits", _ => random.NextDouble() * 100);
        yield return ListOf("doubles with two decimals", at => at / 100.0);
        yield return ListOf("doubles with exponents", _ => random.NextDouble() / 1e12);
        yield return ListOf("longs", _ => random.NextInt64());
        yield return ListOf("shorts", at => (short)at);
        yield return ListOf("decimals", at => at / 100m);
        yield return ListOf("booleans", at => at % 3 == 0);
        yield return ListOf("enums", at => (Stage)(at % 3));
        yield return ListOf("ids", _ => Guid.NewGuid());
        yield return ListOf("times", at => start.AddSeconds(at));
        yield return ListOf("times with offsets", at => new DateTimeOffset(start.AddSeconds(at)));
        yield return ListOf("texts", at => $"guest-{at}");
        yield return ListOf("objects with JSON callbacks", at => new Greeted { Name = $"guest-{at}" });
        yield return ListOf("texts and numbers as objects", TextOrNumber);
        yield return DictionaryOf("texts", KeyOf, at => $"guest-{at}");
        yield return DictionaryOf("texts and numbers as objects", KeyOf, TextOrNumber);
        yield return DictionaryOf("numbers by ids", _ => Guid.NewGuid(), at => at);
        yield return DictionaryOf("numbers by numbers", at => at, at => at);

        static string KeyOf(int at) => $"key-{at}";

        static object TextOrNumber(int at) => at % 2 == 0 ? $"a{at}" : at;

        static (string, object) ListOf<T>(string name, Func<int, T> item) =>
            ($"a list of 10,000 {name}", new Box<List<T>>([.. Enumerable.Range(0, Items).Select(item)]));

        static (string, object) DictionaryOf<TKey, T>(string name, Func<int, TKey> key, Func<int, T> item)
            where TKey : notnull => (
            $"a dictionary of 10,000 {name}",
            new Box<Dictionary<TKey, T>>(Enumerable.Range(0, Items).ToDictionary(key, item)));
    }

    private static Hall HallOf(bool hasCycles)
    {
        var hall = new Hall();
        hall.Seats.AddRange(Enumerable.Range(0, Items).Select(at => new Seat
        {
            Number = at,
            Guest = $"guest-{at}",
            Stage = Stage.Paid,
            Hall = hasCycles ? hall : null,
        }));
        return hall;
    }

    private static Action WorkOf(Serialization serialization, object value, bool isWrite)
    {
        var serializer = serialization.FindSerializerFor(value);
        var (manifest, bytes) = Write();
        return isWrite ? () => Write()
            : () => serialization.Deserialize(bytes, serializer.Identifier, manifest);

        (string, byte[]) Write() =>
            (Serialization.ManifestFor(serializer, value), serialization.Serialize(value));
    }

    private static double MicrosecondsOf(Action work)
    {
        var (start, count) = (ThreadTime(), 0L);
        for (var batch = 1; ThreadTime() - start < Turn; batch += 1 + (batch / 2))
            for (var at = 0; at < batch; at++, count++) work();
        return (ThreadTime() - start).TotalMicroseconds / count;
    }

    // It includes the garbage collections that this thread causes, but not the compiler or other processes.
    private static TimeSpan ThreadTime() => GetClockTime(ThreadCpuClock, out var time) == 0
        ? TimeSpan.FromSeconds(time.Seconds, microseconds: time.Nanoseconds / 1000)
        : throw new PlatformNotSupportedException("This benchmark needs the thread clock of Linux.");

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetClockTime(int clock, out ClockTime time);

    private readonly record struct ClockTime(long Seconds, long Nanoseconds);

    private sealed record Box<T>(T Value);

    private sealed record Deposited(int Amount);

    private sealed record Renamed(string Id, string Name);

    private sealed record Line(string Item, int Count, decimal Price);

    private sealed record Placed(
        Guid Id, string Customer, DateTimeOffset Time, Stage Stage, List<Line> Lines, bool IsGift,
        string? Note);

    private sealed record Catalog(Dictionary<string, Line> Lines);

    private sealed class Greeted : IJsonOnDeserialized
    {
        public string Name { get; set; } = "";

        public int Count { get; set; }

        public void OnDeserialized() => ArgumentException.ThrowIfNullOrEmpty(Name);
    }

    private sealed class Hall
    {
        public List<Seat> Seats { get; set; } = [];
    }

    private sealed class Seat
    {
        public int Number { get; set; }

        public string Guest { get; set; } = "";

        public Stage Stage { get; set; }

        public Hall? Hall { get; set; }
    }
}
