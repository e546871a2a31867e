namespace RaftAkka.Protocol;

/// <summary>A journal of events, as the gauges see it. Any thread may read it.</summary>
internal interface IJournalEnd
{
    /// <summary>The last offset that is given out; null while the machine has no state.</summary>
    long? LastOffset { get; }
}
