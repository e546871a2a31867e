using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>One change of a key, with the key's state before it. Its bytes are valid until the store changes.</summary>
internal readonly ref struct PastChange
{
    /// <summary>The revision that made the change. A revision changes each key at most once.</summary>
    public required long Revision { get; init; }

    /// <summary>The time of the command, in ticks of 100 ns since the year 1.</summary>
    public required long Time { get; init; }

    /// <summary>Whether the change deleted the key.</summary>
    public bool Deletes { get; init; }

    public required ReadOnlySpan<byte> Key { get; init; }

    /// <summary>The revisions before the change; all 0 if the key did not exist.</summary>
    public KeyVersion VersionBefore { get; init; }

    public ReadOnlySpan<byte> ValueBefore { get; init; }

    /// <summary>Whether <see cref="ValueBefore"/> was left out to save memory. Only in the tail.</summary>
    public bool LacksValue { get; init; }

    /// <summary>The position of the key's previous change; 0 if the history has none.</summary>
    public long Previous { get; init; }

    /// <summary>Whether the key existed before the change.</summary>
    public bool ExistedBefore => VersionBefore.Version > 0;
}
