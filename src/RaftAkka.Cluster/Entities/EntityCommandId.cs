using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Names one command of one entity, so that its events are stored once, however often it is sent. The
/// contents of two commands with one id are not compared. The journal keeps an id as long as its events.
/// </summary>
public sealed record EntityCommandId
{
    /// <param name="value">Any text of 1 to 128 bytes in UTF-8, such as an idempotency key.</param>
    /// <exception cref="ArgumentException">It is empty or too long.</exception>
    public EntityCommandId(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        CommandIdText.Encode(value);
        Value = value;
    }

    /// <summary>The text of the id.</summary>
    public string Value { get; }

    /// <summary>Makes an id that no other command has.</summary>
    public static EntityCommandId New() => new($"{Guid.NewGuid():N}");

    /// <inheritdoc/>
    public override string ToString() => Value;
}
