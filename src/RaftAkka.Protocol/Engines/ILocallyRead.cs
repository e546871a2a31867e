namespace RaftAkka.Protocol.Engines;

/// <summary>
/// A state machine on disk whose state other code in the same process can read directly, without a message.
/// </summary>
internal interface ILocallyRead
{
    /// <summary>The server calls it once, before it opens a state.</summary>
    /// <param name="tryOpen">
    /// Captures the state between two batches of commands, on any thread. It waits briefly for a running
    /// batch, and returns null if the state is busy, suspended, being replaced or gone.
    /// </param>
    void OfferViews(Func<IStateView?> tryOpen);
}
