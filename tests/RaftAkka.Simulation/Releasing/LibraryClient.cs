using RaftAkka.Client;
using RaftAkka.Simulation.Operating;
using RaftAkka.Typed;

namespace RaftAkka.Simulation.Releasing;

/// <summary>A client's process, which lends books and lists the loans.</summary>
internal sealed class LibraryClient : IDisposable
{
    private static readonly IStateMachineCodec Codec = JsonStateMachineCodec.Default;

    private readonly DataCenter _center;
    private readonly SiteClient _process;
    private readonly Action<ClientCall> _submit;
    private bool _hasEnded;

    public LibraryClient(ClusterSite site, IReadOnlyList<string>? seeds = null)
    {
        (_center, _process) = (site.Center, new SiteClient(site, "app"));
        _submit = _process.Open(seeds ?? site.Seeds);
    }

    /// <summary>Lends new books one after the other in the background, until the process ends.</summary>
    /// <param name="acknowledged">Gets each book with its result.</param>
    public void KeepLending(Action<string, int> acknowledged)
    {
        var book = _center.NewName("book");
        var command = Envelope.Wrap(Codec.EncodeRequest(new Lend(book), typeof(Lend)));
        var call = new ClientCall(ClientCallKind.Command, command, TimeSpan.FromSeconds(10));
        _submit(call);
        LookLater();

        void LookLater() =>
            _center.World.Loop.Agenda.Plan(_center.Now + TimeSpan.FromMilliseconds(5), null, Look);

        void Look()
        {
            if (call.Outcome.IsCompletedSuccessfully) acknowledged(book, Decode<Loan>(call).Days);
            if (_hasEnded) return;

            if (call.Outcome.IsCompleted) KeepLending(acknowledged);
            else LookLater();
        }
    }

    /// <returns>Null if no server answers in time.</returns>
    public Dictionary<string, int>? List(ReadConsistency consistency, double seconds)
    {
        var query = Envelope.WrapQuery(
            nameof(ListLoans), Codec.EncodeRequest(new ListLoans(), typeof(ListLoans)));
        var call = new ClientCall(ClientCallKind.Query, query, TimeSpan.FromSeconds(seconds))
        {
            Consistency = consistency,
        };
        _submit(call);
        _center.Await(() => call.Outcome.IsCompleted, seconds + 1);
        return call.Outcome.IsCompletedSuccessfully ? Decode<Dictionary<string, int>>(call) : null;
    }

    public void Dispose()
    {
        _hasEnded = true;
        _process.End();
    }

    private static T Decode<T>(ClientCall call) =>
        (T)Codec.DecodeReply(call.Outcome.Result.Span[Envelope.HeaderBytes..], typeof(T))!;
}
