using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka bench</c>: runs a load and reports the results.</summary>
internal sealed class BenchVerb
{
    private const int InFlightMax = 100_000;
    private const int ClientsMax = 1_000;
    private const int WatchersMax = 20_000;   // A server holds about 25,000 watches of one client.
    private const int OpenLoopInFlight = 1_000;
    private const double RateMax = 10_000_000;

    private static readonly BenchSettings Defaults = new();

    private readonly ClientOptions _cluster = new();

    private readonly Option<BenchOperation> _operation = new("--op")
    {
        Description = "The operation to measure. If you choose txn, each operation is a transaction that "
            + "compares, reads and writes one key. If you choose watch, each key has a watcher, and the test "
            + "measures the time from a put until the watcher receives the change. Default: put.",
        HelpName = "put|get|mixed|txn|watch",
        CustomParser = OneOf(
            ("put", BenchOperation.Put), ("get", BenchOperation.Get), ("mixed", BenchOperation.Mixed), ("txn", BenchOperation.Txn),
            ("watch", BenchOperation.Watch)),
    };

    private readonly Option<int?> _reads = new("--reads")
    {
        Description = "The percentage of operations that are reads, if you use --op mixed. Default: "
            + $"{Defaults.MixedReadsPercent}.",
        HelpName = "PERCENT",
        CustomParser = Parse.Count("percentage", 0, 100),
    };

    private readonly Option<int?> _inFlight = new("--in-flight")
    {
        Description = "The number of concurrent operations. If you also pass --rate, the number is only an "
            + $"upper limit. The default is {Defaults.InFlight} without --rate, and {OpenLoopInFlight} with "
            + "--rate.",
        HelpName = "N",
        CustomParser = Parse.Count("number of operations in flight", 1, InFlightMax),
    };

    private readonly Option<double?> _rate = new("--rate")
    {
        Description = "Start this number of operations per second, whether or not earlier ones have ended. "
            + "Latency is measured from the time at which an operation was due to start, so the results "
            + "include any time that it had to wait during a stall.",
        HelpName = "N",
        CustomParser = Rate,
    };

    private readonly Option<long?> _valueBytes = new("--value-bytes")
    {
        Description = $"The length of a value, such as 100 or 4KiB. Default: {Defaults.ValueBytes}.",
        HelpName = "N",
        CustomParser = Parse.Bytes("value length", 0, KeyValueLimits.ValueBytesMax),
    };

    private readonly Option<int?> _keys = new("--keys")
    {
        Description = "The number of keys, named bench/000000 and so on. The keys remain in the store after "
            + $"the test. Default: {Defaults.Keys}.",
        HelpName = "N",
        CustomParser = Parse.Count("number of keys", 1, BenchKey.CountMax),
    };

    private readonly Option<KeyDistribution> _distribution = new("--distribution")
    {
        Description = "How keys are chosen. With zipf, a few keys get most of the operations. Default: "
            + "uniform.",
        HelpName = "uniform|zipf|sequential",
        CustomParser = OneOf(
            ("uniform", KeyDistribution.Uniform), ("zipf", KeyDistribution.Zipf),
            ("sequential", KeyDistribution.Sequential)),
    };

    private readonly Option<int?> _clients = new("--clients")
    {
        Description = "The number of clients, each with its own actor system and connections. Default: 1.",
        HelpName = "N",
        CustomParser = Parse.Count("number of clients", 1, ClientsMax),
    };

    private readonly Option<TimeSpan?> _warmUp =
        Time("--warm-up", "How long to run before measuring", Defaults.WarmUp);

    private readonly Option<TimeSpan?> _duration =
        Time("--seconds", "How long to measure", Defaults.Duration);

    private readonly Option<bool> _noVerify = new("--no-verify")
    {
        Description = "Do not read back the acknowledged writes at the end.",
    };

    public static Verb Make(Services services)
    {
        var options = new BenchVerb();
        var verb = new Verb(
            "bench",
            "Runs a load test against a cluster. Reports throughput, latencies, errors and CPU time. The CPU "
                + "time of the servers is reported too, if they run on this machine. Afterwards, the command "
                + "reads back the acknowledged writes. Ctrl-C ends the test early, and still prints the "
                + "report. Exit status 0: done; 1: an acknowledged write is missing; 2: wrong usage; 3: no "
                + "quorum, or no answer.",
            "raftakka bench --seed 127.0.0.1:4051",
            "raftakka bench --seed 127.0.0.1:4051 --op get --in-flight 1000 --seconds 30 --json",
            "raftakka bench --seed 127.0.0.1:4051 --op watch --keys 10000 --rate 1000",
            "raftakka bench --config hocon/client.conf --op mixed --reads 90 --rate 5000 --distribution zipf");
        options._cluster.AddTo(verb);
        options.AddTo(verb);
        verb.SetAction(result => services.RunBench(new BenchArguments(
            options._cluster.Target(result), options.Settings(result), options._cluster.IsJson(result))));
        return verb;
    }

    private void AddTo(Verb verb)
    {
        foreach (var option in (Option[])
            [_operation, _reads, _inFlight, _rate, _valueBytes, _keys, _distribution, _clients, _warmUp, _duration, _noVerify])
            verb.Add(option);
    }

    private BenchSettings Settings(ParseResult result)
    {
        var operation = result.GetValue(_operation);
        if (result.GetValue(_reads) is not null && operation != BenchOperation.Mixed)
            throw ToolException.Usage("--reads needs --op mixed.");

        if (operation == BenchOperation.Watch && result.GetValue(_keys) > WatchersMax)
            throw ToolException.Usage($"--op watch has a watcher for each key, and takes at most --keys {WatchersMax}.");

        var rate = result.GetValue(_rate);
        var clients = result.GetValue(_clients) ?? Defaults.Clients;
        var inFlight = result.GetValue(_inFlight)
            ?? Math.Max(clients, rate is null ? Defaults.InFlight : OpenLoopInFlight);
        if (inFlight < clients)
            throw ToolException.Usage(
                $"{clients} clients need at least {clients} operations in flight, but --in-flight is {inFlight}.");

        return new BenchSettings
        {
            Operation = operation,
            MixedReadsPercent = result.GetValue(_reads) ?? Defaults.MixedReadsPercent,
            InFlight = inFlight,
            Rate = rate,
            ValueBytes = (int?)result.GetValue(_valueBytes) ?? Defaults.ValueBytes,
            Keys = result.GetValue(_keys) ?? Defaults.Keys,
            Distribution = result.GetValue(_distribution),
            Clients = clients,
            WarmUp = result.GetValue(_warmUp) ?? Defaults.WarmUp,
            Duration = result.GetValue(_duration) ?? Defaults.Duration,
            Verify = !result.GetValue(_noVerify),
        };
    }

    private static Option<TimeSpan?> Time(string name, string what, TimeSpan otherwise) => new(name)
    {
        Description = $"{what}, in seconds or with a unit, such as 500ms or 2m. Default: {otherwise.TotalSeconds}.",
        HelpName = "TIME",
        CustomParser = Parse.Duration,
    };

    private static double? Rate(ArgumentResult result)
    {
        if (double.TryParse(
                result.Tokens[0].Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var rate)
            && rate is > 0 and <= RateMax)
            return rate;
        result.AddError($"invalid rate '{result.Tokens[0].Value}': expected a number above 0, up to {RateMax:F0} per second.");
        return null;
    }

    private static Func<ArgumentResult, T> OneOf<T>(params (string Word, T Value)[] choices) where T : struct =>
        result => Parse.OneOf(result, choices);
}