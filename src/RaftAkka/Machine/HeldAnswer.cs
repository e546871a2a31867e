using Akka.Actor;

namespace RaftAkka.Machine;

/// <summary>
/// The answer to a read that the machine gets before a majority has confirmed the leader for it. The reader
/// gets the answer when both have happened, in either order, or else one refusal. Thread-safe.
/// </summary>
/// <param name="reader">The sender of the read.</param>
/// <param name="batch">The sender's number for the read.</param>
internal sealed class HeldAnswer(IActorRef reader, long batch)
{
    private readonly Lock _gate = new();
    private (QueriesAnswered Answer, IActorRef Machine)? _held;
    private Stage _stage;

    private enum Stage
    {
        Unconfirmed,
        Confirmed,
        Ended,
    }

    public IActorRef Reader => reader;

    public long Batch => batch;

    public void OnAnswered(QueriesAnswered answer, IActorRef machine)
    {
        lock (_gate) _held = (answer, machine);
        SendIfReady();
    }

    /// <summary>Call when a round that began after the read's arrival has confirmed the leader.</summary>
    public void OnConfirmed()
    {
        lock (_gate)
        {
            if (_stage == Stage.Unconfirmed) _stage = Stage.Confirmed;
        }

        SendIfReady();
    }

    /// <summary>From now on, no answer is sent.</summary>
    /// <returns>Whether the reader still waits. The caller must then refuse the read.</returns>
    public bool TryDiscard()
    {
        lock (_gate)
        {
            var wasOpen = _stage != Stage.Ended;
            _stage = Stage.Ended;
            return wasOpen;
        }
    }

    private void SendIfReady()
    {
        (QueriesAnswered Answer, IActorRef Machine) ready;
        lock (_gate)
        {
            if (_stage != Stage.Confirmed || _held is not { } held) return;

            ready = held;
            _stage = Stage.Ended;
        }

        reader.Tell(ready.Answer, ready.Machine);
    }
}
