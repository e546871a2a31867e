namespace RaftAkka.Protocol;

/// <summary>A journal of events, as its server sees it. Any thread may read it.</summary>
internal interface IJournalEnd
{
    /// <summary>The last offset that has been assigned; null while the machine has no state.</summary>
    long? LastOffset { get; }

    /// <summary>Whether any command has changed the state.</summary>
    bool IsWritten { get; }

    /// <summary>The feature level that a server needs to open the state.</summary>
    byte FeatureLevelOfState { get; }

    /// <summary>The feature level of the oldest release that is supported as a peer.</summary>
    byte FeatureLevelMin => 0;
}
