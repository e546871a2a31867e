namespace RaftAkka.Persistence.Calls;

/// <summary>The role in which a value is stored.</summary>
internal enum StoredAs
{
    Event,
    Message,
}

/// <summary>Is notified of each event and message before its write is sent.</summary>
internal interface IWrittenClasses
{
    /// <param name="role">What the value is.</param>
    /// <param name="type">Its class.</param>
    /// <param name="value">The serializer's id, its manifest, and the payload.</param>
    void OnWriting(StoredAs role, Type type, ReadOnlySpan<byte> value);
}
