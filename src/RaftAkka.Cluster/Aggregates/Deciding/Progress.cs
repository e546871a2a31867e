namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>What the commands and messages of an aggregate wait for, or its queries.</summary>
internal enum Phase
{
    /// <summary>Nothing: there are none.</summary>
    Idle,

    /// <summary>The journal's answer to a load, a lookup or a confirmation.</summary>
    Reading,

    /// <summary>The application's code.</summary>
    Deciding,

    /// <summary>The journal's reply to a write, which may be stored from now on.</summary>
    Writing,

    /// <summary>The callers have their replies, so a handler that still runs must store nothing.</summary>
    Abandoned,
}

/// <summary>
/// The phase of one loop of rounds, which checks each transition. The shard's lock guards it.
/// </summary>
internal sealed class Progress(Lock gate)
{
    public Phase Phase { get; private set; }

    /// <summary>Null unless the phase is <see cref="Phase.Deciding"/>.</summary>
    public HandlerRun? Handler { get; private set; }

    /// <exception cref="OperationCanceledException">The loop is abandoned.</exception>
    public void Enter(Phase next, HandlerRun? handler = null)
    {
        lock (gate)
        {
            if (Phase == Phase.Abandoned) throw new OperationCanceledException("The round is abandoned.");

            var isAllowed = (Phase, next) is (_, Phase.Reading or Phase.Idle or Phase.Abandoned)
                or (Phase.Reading or Phase.Deciding, Phase.Deciding or Phase.Writing);
            if (!isAllowed) throw new InvalidOperationException($"{next} cannot follow {Phase}.");
            (Phase, Handler) = (next, handler);
        }
    }
}
