using RaftAkka.Client.Connections;
using RaftAkka.Protocol;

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
        Batches = new OpenBatches(context, calls, backoff);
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

    public Readers Readers { get; }

    public LocalReader Local { get; }

    public OpenPolls Polls { get; }

    public CallResults Results { get; }

    public CallExpiry Expiry { get; }
}
