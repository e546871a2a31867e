using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Tests.Writes;

/// <summary>One run of random writes against one journal. It records all that the actors receive.</summary>
/// <param name="system">The actor system.</param>
/// <param name="plugin">The section of a <see cref="ScriptedJournal"/>.</param>
/// <param name="seed">Decides the writes, and through their bytes their fates.</param>
/// <param name="timesOut">Whether the late commands hang until their writes have timed out.</param>
internal sealed class WriteProgram(ActorSystem system, string plugin, int seed, bool timesOut)
{
    private const int Ids = 5, RequestsPerWave = 25;

    private readonly IActorRef _journal =
        Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(plugin);

    private readonly Random _random = new(seed);
    private readonly Channel<string> _received = Channel.CreateUnbounded<string>();
    private readonly List<string> _transcript = [];
    private readonly Dictionary<string, long> _highest = [];
    private int _expected;

    public async Task<List<string>> RunAsync()
    {
        using var servers = new ScriptedServers(hangs: timesOut);
        var subscriber = new Recorder(this, "subscriber");
        system.EventStream.Subscribe(subscriber, typeof(WriteMessages));
        _journal.Tell(new JournalClient(servers));

        await SendWaveAsync();
        if (timesOut)
        {
            // The second wave begins when no write is open.
            await ReceiveAllAsync();
            await SendWaveAsync();
            await ReceiveAllAsync();
        }

        // On the pool, the writes behind a gate end inside the call that opens it, and so out of order.
        int[] gates = [.. Enumerable.Range(0, ScriptedServers.Gates)];
        _random.Shuffle(gates);
        if (timesOut) _transcript.AddRange(servers.Commands());
        await Task.Run(() => Array.ForEach(gates, servers.Open));

        // A second reply to any write would come before the reply to this one.
        Send([new Deferred("last", null)]);
        await ReceiveAllAsync();
        system.EventStream.Unsubscribe(subscriber);
        return timesOut ? _transcript : [.. _transcript, .. servers.Commands()];
    }

    private static string Describe(object message) => message switch
    {
        WriteMessagesFailed all => $"{nameof(WriteMessagesFailed)} {all.WriteCount} {Describe(all.Cause)}",
        WriteMessageSuccess one => $"success {one.ActorInstanceId} {Describe(one.Persistent)}",
        WriteMessageRejected one =>
            $"rejected {one.ActorInstanceId} {Describe(one.Persistent)} {Describe(one.Cause)}",
        WriteMessageFailure one =>
            $"failure {one.ActorInstanceId} {Describe(one.Persistent)} {Describe(one.Cause)}",
        IPersistentRepresentation stored =>
            $"{stored.PersistenceId}/{stored.SequenceNr} {stored.Payload.GetType().Name} "
            + $"'{stored.Manifest}' {stored.Timestamp} {stored.Sender?.Path.Name}",
        Exception cause => $"{cause.GetType().Name}: {cause.Message}",
        _ => $"{message}",
    };

    private async Task SendWaveAsync()
    {
        for (var request = 0; request < RequestsPerWave; request++)
        {
            // A write behind a hanging one of its id would race with its own timeout.
            var id = $"{seed}-{(timesOut ? _highest.Count : _random.Next(Ids))}";
            Send([.. Enumerable.Range(0, _random.Next(5)).Select(_ => NextEnvelope(id))]);
        }

        await _journal.Ask<ActorIdentity>(new Identify(null), Patience.Limit);
    }

    private void Send(List<IPersistentEnvelope> envelopes)
    {
        _expected += 1 + envelopes.Sum(envelope => envelope.Size);
        _journal.Tell(new WriteMessages(envelopes, NextActor(), _random.Next(9)));
    }

    private async Task ReceiveAllAsync()
    {
        using var deadline = new CancellationTokenSource(Patience.Limit);
        for (; _expected > 0; _expected--) _transcript.Add(await _received.Reader.ReadAsync(deadline.Token));
    }

    private IPersistentEnvelope NextEnvelope(string id)
    {
        if (_random.Next(4) == 0) return new Deferred(_random.Next(), NextSender());

        if (_random.Next(10) == 0) id += "-other";
        var highest = _highest.GetValueOrDefault(id);
        if (_random.Next(20) == 0) highest /= 2;   // A second writer.
        var events = Enumerable.Range(1, _random.Next(2) == 0 ? 1 : _random.Next(2, 5))
            .Select(number => (IPersistentRepresentation)new Persistent(
                NextPayload(), highest + number, id, sender: NextSender(), writerGuid: "writer",
                timestamp: _random.Next(2)))
            .ToImmutableList();
        _highest[id] = highest + events.Count;
        return new AtomicWrite(events);
    }

    private object NextPayload() => _random.Next(100) switch
    {
        < 2 => new Adapted(IsPoison: true),
        < 20 => new Adapted(IsPoison: false),
        < 26 => new Tagged(new byte[1], [new string('t', JournalLimits.TagBytesMax + 1)]),   // Is rejected.
        < 36 => new Tagged(new byte[1], ["tag"]),
        < 37 => new byte[600_000],   // Splits its request into several commands.
        _ => new byte[_random.Next(20)],
    };

    private Recorder NextActor() => new(this, $"actor{_random.Next(3)}");

    private Recorder? NextSender() => _random.Next(3) == 0 ? null : NextActor();

    internal sealed record Adapted(bool IsPoison);

    internal sealed class Adapter : IWriteEventAdapter
    {
        public string Manifest(object evt) => "adapted";

        public object ToJournal(object evt) =>
            evt is Adapted { IsPoison: true } ? throw new FormatException("Poison.") : new byte[7];
    }

    // Akka's own type for Defer is internal.
    private sealed record Deferred(object Payload, IActorRef? Sender) : IPersistentEnvelope
    {
        public int Size => 1;
    }

    // Unlike actors with mailboxes, these show the order of the replies across all receivers.
    private sealed class Recorder(WriteProgram program, string name) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / name;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef? sender)
        {
            var from = program._journal.Equals(sender) ? "journal" : sender?.Path.Name;
            program._received.Writer.TryWrite($"{from} to {name}: {Describe(message)}");
        }
    }
}
