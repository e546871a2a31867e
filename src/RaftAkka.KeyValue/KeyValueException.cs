namespace RaftAkka.KeyValue;

/// <summary>
/// The cluster's answer does not come from a key-value machine of this version. A command may have been
/// applied, unless the message says otherwise.
/// </summary>
public sealed class KeyValueException : Exception
{
    internal KeyValueException(string message) : base(message)
    {
    }

    /// <summary>Whether the answer proves that the request has changed nothing.</summary>
    internal bool IsDefinite { get; init; }
}
