using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Who gets a reminder: a sharded entity, or a named actor. It is the same on all nodes.</summary>
public sealed record Recipient
{
    private Recipient(string name, string? entityId) => (Name, EntityId) = (name, entityId);

    /// <summary>The name of the shard type or of the actor.</summary>
    public string Name { get; }

    /// <summary>The entity's id; null for a named actor.</summary>
    public string? EntityId { get; }

    /// <summary>An entity of Akka.Cluster.Sharding. A reminder starts it if it does not run.</summary>
    /// <param name="typeName">The name of its shard type, without a slash.</param>
    /// <param name="entityId">Its id.</param>
    public static Recipient Entity(string typeName, string entityId)
    {
        ArgumentException.ThrowIfNullOrEmpty(entityId);
        return new(Checked(typeName), entityId);
    }

    /// <summary>An actor that some node has given a name with <see cref="RaftReminders.Register"/>.</summary>
    /// <param name="name">That name, without a slash.</param>
    public static Recipient Actor(string name) => new(Checked(name), null);

    /// <summary>The name of an actor, or <c>type/id</c>. The tool and the rules for roles use it.</summary>
    public override string ToString() => EntityId is null ? Name : $"{Name}/{EntityId}";

    internal static Recipient Parse(string text) =>
        text.Split('/', 2) is [var type, var id] ? new(type, id) : new(text, null);

    private static string Checked(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return !name.Contains('/', StringComparison.Ordinal) ? name : throw new ArgumentException(
            $"The recipient's name \"{MessageText.Line(name)}\" has a slash. Use the name of a shard type, "
            + "or one that is registered for an actor, and not a path.", nameof(name));
    }
}
