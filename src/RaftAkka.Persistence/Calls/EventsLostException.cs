using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// A query or a recovery knows of events that the journal no longer has, because it was restored or
/// recovered. Trying again with the same offset fails again.
/// </summary>
public sealed class EventsLostException : Exception
{
    internal EventsLostException(Gap gap, string facts = "")
        : base($"{facts}{gap.Explanation}.") => LastOffset = gap.Survived;

    /// <summary>The last offset that survived. A query from there gets every event since the loss.</summary>
    public long LastOffset { get; }
}
