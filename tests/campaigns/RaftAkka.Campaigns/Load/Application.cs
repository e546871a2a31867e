using System.Diagnostics;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Client;
using RaftAkka.Persistence;

namespace RaftAkka.Campaigns.Load;

/// <summary>
/// An actor system with one plugin, and the loads that are measured on it. A failed write throws.
/// </summary>
internal sealed class Application : IAsyncDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(30);

    private readonly Func<ActorSystem, IEventsByTagQuery> _queries;

    public Application(string plugin, Config config, Func<ActorSystem, IEventsByTagQuery> queries)
    {
        Config common = $"""
            akka.loglevel = WARNING
            akka.persistence.journal.plugin = akka.persistence.journal.{plugin}
            akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
            """;
        (System, _queries) = (ActorSystem.Create(plugin, common.WithFallback(config)), queries);
    }

    public ActorSystem System { get; }

    /// <summary>The section of the plugin's snapshot store, which is not the default.</summary>
    public string SnapshotStore => $"akka.persistence.snapshot-store.{System.Name}";

    public RaftClient Raft => RaftPersistence.Get(System).GetClient();

    public static Application OnRaft(IEnumerable<string> seeds, Config? more = null) => new(
        "raft",
        ConfigurationFactory
            .ParseString($"akka.persistence.journal.raft.client.seeds = [\"{string.Join("\", \"", seeds)}\"]")
            .WithFallback(more ?? Config.Empty).WithFallback(RaftPersistence.DefaultConfiguration()),
        system => system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier));

    /// <summary>Starts or recovers the actors with a name and the numbers from 0 on.</summary>
    public async Task<Writers> StartAsync(string name, int count, bool hasSnapshots = false)
    {
        var store = hasSnapshots ? SnapshotStore : "";
        var writers = new Writers([.. Enumerable.Range(0, count)
            .Select(number => System.ActorOf(Props.Create<Writer>($"{name}-{number}", store)))]);
        await writers.AskAsync("count");
        return writers;
    }

    /// <summary>The events a second of new actors.</summary>
    public Task<double> WriteRateAsync(int actors, string? tag, TimeSpan duration) =>
        RepeatAsync(actors, new Write(tag), duration);

    /// <summary>The events a second of new actors, which repeat a write.</summary>
    public async Task<double> RepeatAsync(int actors, Write write, TimeSpan duration)
    {
        await using var writers = await StartAsync($"{Guid.NewGuid():N}"[..8], actors);
        using var end = new CancellationTokenSource(duration);
        var clock = Stopwatch.StartNew();
        return await writers.AskAsync(write with { Until = end.Token }) / clock.Elapsed.TotalSeconds;
    }

    /// <summary>
    /// The events a second while actors recover, which must find all that they have stored.
    /// </summary>
    public async Task<double> RecoveryRateAsync(
        string name, int actors, long expected, bool hasSnapshots = false)
    {
        var clock = Stopwatch.StartNew();
        await using var writers = await StartAsync(name, actors, hasSnapshots);
        var rate = expected / clock.Elapsed.TotalSeconds;
        var found = await writers.AskAsync("count");
        return found == expected
            ? rate
            : throw new InvalidOperationException($"{found} of {expected} recovered");
    }

    /// <summary>
    /// The milliseconds from each <c>Persist</c> to a live query of its tag, at about 45 a second.
    /// </summary>
    public async Task<double[]> TagDelaysAsync(int count)
    {
        var (tag, delays) = ($"{Guid.NewGuid():N}", Channel.CreateUnbounded<double>());
        await using var writer = await StartAsync(tag, 1);
        var reading = _queries(System).EventsByTag(tag, Offset.NoOffset()).Take(count + 1).RunForeach(
            envelope => delays.Writer.TryWrite(Writer.AgeOf(envelope.Event).TotalMilliseconds),
            System.Materializer());

        // The first event shows that the query has reached the end of the journal.
        await writer.AskAsync(new Write(tag));
        await delays.Reader.ReadAsync().AsTask().WaitAsync(AnswerTimeout);
        for (var number = 0; number < count; number++)
        {
            await writer.AskAsync(new Write(tag));
            await Task.Delay(Random.Shared.Next(15, 25));
        }

        await reading.WaitAsync(AnswerTimeout);
        var all = new double[count];
        for (var number = 0; number < count; number++) all[number] = await delays.Reader.ReadAsync();
        return all;
    }

    public async ValueTask DisposeAsync() => await System.Terminate();

    /// <summary>Actors that get the same messages. Disposing them stops them.</summary>
    public sealed class Writers(IActorRef[] actors) : IAsyncDisposable
    {
        /// <returns>The events of all actors.</returns>
        public async Task<long> AskAsync(object message) =>
            (await Task.WhenAll(actors.Select(actor => actor.Ask<long>(message, AnswerTimeout)))).Sum();

        public async ValueTask DisposeAsync() =>
            await Task.WhenAll(actors.Select(actor => actor.GracefulStop(AnswerTimeout)));
    }
}
