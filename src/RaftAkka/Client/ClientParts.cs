using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>The parts of a client that all of its states share.</summary>
internal sealed class ClientParts
{
    public ClientParts(ClientContext context, IClientFrame frame, Random random, Func<SessionToken> drawToken)
    {
        var calls = new OpenCalls(context.Settings.CallsInFlightMax, context.Now);
        var backoff = new Backoff(context.Settings, random, () => calls.Count > 0 || Polls!.Count > 0);

        (Context, Frame, Calls) = (context, frame, calls);
        Timer = new WakeTimer(context);
        Pace = new SearchPace(backoff);
        Error = new LastError(context, KnownServers);
        Session = new CommandSession(context, backoff, drawToken);
        Witnesses = new Witnesses(context);
        Batches = new OpenBatches(context, calls, backoff, Witnesses);
        WitnessedReads = new WitnessedReads(context, Batches, Witnesses, Timer, Accept);
        Readers = new Readers(context, calls, Batches, Session, Error);
        Local = new LocalReader(context, Session, frame.Watch);
        Polls = new OpenPolls(context, Readers, Local, Timer);
        Results = new CallResults(context, KnownServers, calls, Batches, Session, backoff, Error);
        Expiry = new CallExpiry(context, calls, Batches, Error);
    }

    public ClientContext Context { get; }

    public IClientFrame Frame { get; }

    public KnownServers KnownServers { get; } = new();

    public WakeTimer Timer { get; }

    public LastError Error { get; }

    public SearchPace Pace { get; }

    public CommandSession Session { get; }

    public OpenCalls Calls { get; }

    public OpenBatches Batches { get; }

    public Witnesses Witnesses { get; }

    public WitnessedReads WitnessedReads { get; }

    public Readers Readers { get; }

    public LocalReader Local { get; }

    public OpenPolls Polls { get; }

    public CallResults Results { get; }

    public CallExpiry Expiry { get; }

    /// <summary>Ends calls with results that need no more confirmation.</summary>
    public void Accept(BatchResults results, IActorRef from)
    {
        if (Polls.TryTake(results, out var poll))
        {
            Results.End(poll, results, from);
            return;
        }

        if (!Batches.TryTake(results, out var batch)) return;   // A duplicate, or another try settled the batch.

        if (batch.Reader is null) Pace.Reset();   // The answer of a follower says nothing about the leader.
        Results.Take(batch, results, from);
    }
}
