using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>The CPU time of typed values and of Akka's default JSON, which take turns.</summary>
internal static class SerializerRun
{
    private const int Items = 10_000;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(150);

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
            .. from sample in Samples()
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
        yield return ("a snapshot of 10,000 records", new Catalog(lines.ToDictionary(line => line.Item)));
        yield return ("a snapshot of 10,000 mutable objects", HallOf(hasCycles: false));
        yield return ("the same, each with a reference to its parent", HallOf(hasCycles: true));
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

    // The time of the whole process includes the garbage collector's.
    private static double MicrosecondsOf(Action work)
    {
        var (start, count) = (Environment.CpuUsage.TotalTime, 0L);
        for (var batch = 1; Environment.CpuUsage.TotalTime - start < Turn; batch += 1 + (batch / 2))
            for (var at = 0; at < batch; at++, count++) work();
        return (Environment.CpuUsage.TotalTime - start).TotalMicroseconds / count;
    }

    private sealed record Deposited(int Amount);

    private sealed record Renamed(string Id, string Name);

    private sealed record Line(string Item, int Count, decimal Price);

    private sealed record Placed(
        Guid Id, string Customer, DateTimeOffset Time, Stage Stage, List<Line> Lines, bool IsGift,
        string? Note);

    private sealed record Catalog(Dictionary<string, Line> Lines);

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
