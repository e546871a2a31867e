namespace RaftAkka.Persistence.Handling;

/// <summary>What the stored name of an event's class says about whether a handler gets the event.</summary>
/// <remarks>Do not rename the members: their names are sent in replies to 0.8.0 instances.</remarks>
internal enum TypeInterest
{
    /// <summary>The process lacks the class, or its handler has no use for it.</summary>
    None,

    /// <summary>Only the serializer or an event adapter can tell, for each event.</summary>
    Possible,

    /// <summary>The handler gets the class.</summary>
    Listed,
}
