using RaftAkka.Persistence.Benchmarks;
using RaftAkka.Persistence.Benchmarks.Rivals;
using RaftAkka.Persistence.Benchmarks.Size;

const string Usage = """
    Usage: one of
      journal [ROUNDS]          three servers beside Akka.Persistence.Sql on PostgreSQL (default: 3 rounds)
      read-back [ROUNDS]        writes of Akka's JSON, with and without read-back (default: 9 rounds)
      application [ROUNDS] [DIR]
                                three copies of a web service, beside stock Akka on PostgreSQL, and beside
                                the builds in DIR (default: 3)
      start [ROUNDS]            that service's start with an embedded node, and without storage (default: 5)
                                both need the variable WALLETS to run a precompiled build
      application-sql [ROUNDS] [--loads LOAD,...] [--turn SECONDS] [--warm-ups MAX] [NAME[=DIR] NAME[=DIR]...]
                                the service in rivals/: the first contender beside each other; DIR has
                                another build of it (default: 9 --turn 3 --warm-ups 30 aggregates npgsql);
                                the loads are writes, reads, mixed, one-id, single-writes, single-reads,
                                cold-writes and cold-reads (default: all); aggregates+secret has TLS
      aggregate-keys [KEYS]     its aggregates' writes with so many stored keys (default: 10000000)
      aggregate-messages [ROUNDS]
                                messages a second between its aggregates (default: 5)
      aggregate-deploy [IDS] [EVENTS] [SECONDS]
                                its reads after a deploy, beside a restart (default: 10000 1000 20)
      aggregate-upgrade DIR [IDS] [EVENTS] [SECONDS]
                                its rolling upgrade from the build in DIR, under load (default: 10000 1000 10)
      aggregate-replay [EVENTS] the first call of ever longer histories, up to EVENTS (default: 16000000)
      operations [EVENTS] [ROUNDS] [PART...]
                                the parts history, copy, followers and catch-up, with EVENTS and with a
                                tenth of them; EVENTS is a multiple of 4000 (default: 100000, 3, all)
      serializer [ROUNDS]       the CPU time of typed values, beside Akka's JSON (default: 7 rounds)
      catalog [TYPES] [ROUNDS]  a start with so many stored classes, and with one (default: 500, 5)
      recovery [ACTORS] [DIR]   time and memory while actors of ten events recover (default: 1000000)
      size [MB] [DIRECTORY]     a cluster with MB of events (default: 20000) beside one with a tenth of that
      fill MB DIRECTORY         only fills those two clusters, for a later 'size' in the same directory
      projection [SECONDS]      1, 4 and 16 workers at the full write rate (default: 20 s each)
      worker-rate [EVENTS] [ROUNDS] [WORKERS]
                                a new projection catches up (default: 1000000, 3, 1)
      view-rates [EVENTS] [ROUNDS]
                                a view's rebuild, and five kinds of queries (default: 1000000, 3)
      views [EVENTS]            a view's build, delay and pages, beside EF Core alone (default: 50000)
      view-build [EVENTS] [PAIRS]
                                the manual's view in batches, and event by event (default: 100000, 5)
      view-index [ROWS] [PAIRS] a start with an added index, beside CREATE INDEX (default: 1000000, 5)
      view-memory [EVENTS]      the application's memory during the build of a view (default: 10000000)
      reminders [COUNT] [SECONDS]
                                memory, lateness and a burst (default: 1000000 pending, 30 s of load)
    """;

switch (args)
{
    case ["journal", ..] when args.Length <= 2 && Number(1, 3) is > 0 and var rounds:
        await JournalRun.RunAsync(rounds);
        return 0;
    case ["read-back", ..] when args.Length <= 2 && Number(1, 9) is > 0 and var rounds:
        await ReadBackRun.RunAsync(rounds);
        return 0;
    case ["application", ..] when args.Length <= 3 && Number(1, 3) is > 0 and var rounds:
        await ApplicationRun.RunAsync(rounds, args.ElementAtOrDefault(2));
        return 0;
    case ["application-sql", .. var options] when RivalPlan.Parse(options) is { } plan:
        await RivalRun.RunAsync(plan);
        return 0;
    case ["aggregate-keys", ..] when args.Length <= 2 && Number(1, 10_000_000) is >= 10_000 and var keys:
        await RivalRun.RunWithKeysAsync(keys);
        return 0;
    case ["aggregate-messages", ..] when args.Length <= 2 && Number(1, 5) is > 0 and var rounds:
        await MessageRun.RunAsync(rounds);
        return 0;
    case ["aggregate-deploy", ..] when args.Length <= 4 && Deploy(1, 20) is var (ids, events, period):
        await DeployRun.RunAsync(ids, events, period);
        return 0;
    case ["aggregate-upgrade", var folder, ..]
        when args.Length <= 5 && Deploy(2, 10) is var (ids, events, period):
        await DeployRun.RunUpgradeAsync(folder, ids, events, period);
        return 0;
    case ["aggregate-replay", ..] when args.Length <= 2 && Number(1, 16_000_000) is >= 100 and var events:
        await DeployRun.RunReplaysAsync(events);
        return 0;
    case ["operations", ..] when !args.Skip(3).Except(OperationRun.Parts).Any()
        && (Number(1, 100_000), Number(2, 3)) is ( > 0 and var events, > 0 and var rounds)
        && events % 4000 == 0:
        await OperationRun.RunAsync(events, rounds, args.Length > 3 ? args[3..] : OperationRun.Parts);
        return 0;
    case ["start", ..] when args.Length <= 2 && Number(1, 5) is > 0 and var rounds:
        await ApplicationRun.RunStartsAsync(rounds);
        return 0;
    case ["serializer", ..] when args.Length <= 2 && Number(1, 7) is > 0 and var rounds:
        SerializerRun.Run(rounds);
        return 0;
    case ["catalog", ..] when args.Length <= 3
        && (Number(1, 500), Number(2, 5)) is ( > 0 and <= CatalogRun.ClassesMax and var types, > 0 and var n):
        await CatalogRun.RunAsync(types, n);
        return 0;
    case ["catalog-start", var directory, _]:
        await CatalogRun.StartAsync(directory, stores: Number(2, 0));
        return 0;
    case ["recovery", ..] when args.Length <= 3 && Number(1, 1_000_000) is > 0 and var actors:
        await RecoveryRun.RunAsync(actors, args.ElementAtOrDefault(2));
        return 0;
    case ["size", ..] or ["fill", _, _] when args.Length <= 3 && Number(1, 20_000) is >= 10 and var size:
        return await SizeRun.RunAsync(size, args.ElementAtOrDefault(2), onlyFills: args[0] == "fill");
    case ["projection", ..] when args.Length <= 2 && Number(1, 20) is > 0 and var duration:
        return await ProjectionRun.RunAsync(TimeSpan.FromSeconds(duration));
    case ["worker-rate", ..] when args.Length <= 4 && (Number(1, 1_000_000), Number(2, 3), Number(3, 1))
        is ( > 0 and var events, > 0 and var rounds, > 0 and var workers):
        await WorkerRateRun.RunAsync(events, rounds, workers);
        return 0;
    case ["view-rates", ..] when args.Length <= 3
        && (Number(1, 1_000_000), Number(2, 3)) is ( >= 100 and var events, > 0 and var rounds):
        await new ViewRateRun(events, rounds).RunAsync();
        return 0;
    case ["views", ..] when args.Length <= 2 && Number(1, 50_000) is >= 5 and var events:
        return await ViewRun.RunAsync(events, measuresMemory: false);
    case ["view-build", ..] when args.Length <= 3
        && (Number(1, 100_000), Number(2, 5)) is ( > 1 and var events, > 0 and var pairs):
        return await ViewBuildRun.RunBuildsAsync(events, pairs);
    case ["view-index", ..] when args.Length <= 3
        && (Number(1, 1_000_000), Number(2, 5)) is ( > 0 and var rows, > 0 and var pairs):
        return await ViewBuildRun.RunIndexesAsync(rows, pairs);
    case ["view-memory", ..] when args.Length <= 2 && Number(1, 10_000_000) is >= 100 and var events:
        return await ViewRun.RunAsync(events, measuresMemory: true);
    case ["reminders", ..] when args.Length <= 3
        && (Number(1, 1_000_000), Number(2, 30)) is ( > 0 and var pending, > 0 and var seconds):
        return await ReminderRun.RunAsync(pending, seconds);
    default:
        Console.Error.WriteLine(Usage);
        return 2;
}

// A history of fewer than 100 events has no snapshot.
(int, int, TimeSpan)? Deploy(int at, int seconds) =>
    (Number(at, CounterCallers.Counters), Number(at + 1, 1_000), Number(at + 2, seconds))
        is ( > 0 and <= CounterCallers.Counters and var ids, >= 100 and var events, > 0 and var period)
        ? (ids, events, TimeSpan.FromSeconds(period))
        : null;

int Number(int at, int otherwise) =>
    at >= args.Length ? otherwise : int.TryParse(args[at], out var number) ? number : 0;
