using System.Text;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>What a projection does with an event whose handler throws, or which it cannot read.</summary>
public enum ProjectionFailure
{
    /// <summary>Retries it until it succeeds. Only the events of the same worker wait.</summary>
    Retry,

    /// <summary>Skips and records it after <see cref="ProjectionOptions.Attempts"/>.</summary>
    Skip,
}

/// <summary>The settings of a projection. In HOCON, their names are like <c>on-failure</c>.</summary>
public sealed record ProjectionOptions
{
    /// <summary>The tag of the events; by default null, for all events. It cannot change later.</summary>
    public string? Tag { get; set; }

    /// <summary>
    /// The types of the events that the handler gets, with their subtypes; by default none, for all events.
    /// Other events are passed over. Unless there is an event mender, they are not deserialized if their
    /// bytes name their type.
    /// </summary>
    public IReadOnlyList<Type> EventTypes { get; set; } = [];

    /// <summary>
    /// The number of workers, from 1 to 1,024. Default 1, which gets all events in the journal's order.
    /// More workers keep only the order of each persistence id. The node that starts last decides.
    /// </summary>
    public int Workers { get; set; } = 1;

    /// <summary>Default <see cref="ProjectionFailure.Retry"/>.</summary>
    public ProjectionFailure OnFailure { get; set; }

    /// <summary>With <see cref="ProjectionFailure.Skip"/>, how often an event is tried. Default 3.</summary>
    public int Attempts { get; set; } = 3;

    /// <summary>
    /// The wait after the first failure, which doubles with each further one. Default 100 ms.
    /// </summary>
    public TimeSpan MinBackoff { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest wait after a failure, at most a day. Default 10 s.</summary>
    public TimeSpan MaxBackoff { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time after which the handler's token is canceled, and its attempt of an event has failed. By
    /// default null, for no limit.
    /// </summary>
    public TimeSpan? HandlerTimeout { get; set; }

    /// <summary>The lag above which the health check is degraded. Default 1 minute.</summary>
    public TimeSpan MaxLag { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Whether the handler changes anything outside the journal, such as a database. If so, the health check
    /// is degraded after a restore or a forced recovery, until you reset or resume the projection.
    /// Default true.
    /// </summary>
    public bool HasExternalEffects { get; set; } = true;

    /// <summary>
    /// The role of the Akka.Cluster nodes that run the workers; by default that of sharding.
    /// </summary>
    public string? Role { get; set; }

    /// <summary>The path of the journal's section. Default <c>akka.persistence.journal.raft</c>.</summary>
    public string JournalPluginId { get; set; } = RaftPersistence.JournalPluginId;

    internal HandlerLimits Limits => new(MinBackoff, MaxBackoff, HandlerTimeout, MaxLag);

    internal byte[] TagBytes => Packer.Name(Tag ?? "", "tag", JournalLimits.TagBytesMax);

    internal static ProjectionOptions Read(SettingReader section)
    {
        section.RefuseUnknown([
            "handler", "tag", "workers", "on-failure", "attempts", "min-backoff", "max-backoff", "max-lag",
            "handler-timeout", "role", "journal-plugin-id", "event-types", "has-external-effects",
        ]);
        var usual = new ProjectionOptions();
        return new ProjectionOptions
        {
            Tag = section.ExactText("tag"),
            EventTypes = ReadTypes(section),
            Workers = section.Count("workers", usual.Workers),
            OnFailure = section.OneOf(
                "on-failure", usual.OnFailure, ("retry", ProjectionFailure.Retry),
                ("skip", ProjectionFailure.Skip)),
            Attempts = section.Count("attempts", usual.Attempts),
            MinBackoff = section.Duration("min-backoff", usual.MinBackoff),
            MaxBackoff = section.Duration("max-backoff", usual.MaxBackoff),
            HandlerTimeout =
                section.Has("handler-timeout") ? section.Duration("handler-timeout", usual.MaxLag) : null,
            MaxLag = section.Duration("max-lag", usual.MaxLag),
            HasExternalEffects = section.Boolean("has-external-effects", usual.HasExternalEffects),
            Role = section.Text("role"),
            JournalPluginId = section.Text("journal-plugin-id") ?? usual.JournalPluginId,
        };
    }

    internal DeclaredReader Declare(string name) =>
        new(EventConsumer.Projection, name, JournalPluginId, EventTypes);

    internal IEnumerable<string> Mistakes()
    {
        if (Tag is not null && Encoding.UTF8.GetByteCount(Tag) is 0 or > JournalLimits.TagBytesMax)
            yield return "The tag is empty or too long. Expected 1 to 1024 bytes, or null for all events.";
        if (Workers is < 1 or > Slices.Count) yield return $"It has {Workers} workers. Expected 1 to 1024.";
        if (!Enum.IsDefined(OnFailure)) yield return $"OnFailure is {OnFailure}. Expected Retry or Skip.";
        if (Attempts < 1) yield return $"It has {Attempts} attempts. Expected at least 1.";
        foreach (var mistake in Limits.Mistakes().Concat(EventTypeFilter.Mistakes(EventTypes)))
            yield return mistake;
    }

    private static Type[] ReadTypes(SettingReader section)
    {
        const string Key = "event-types";
        var names = section.Texts(Key);
        foreach (var name in names.Where(name => Type.GetType(name) is null))
            section.Refuse(Key, $"has '{name}'. Expected the type and assembly of an event.");
        return [.. names.Select(name => Type.GetType(name)).OfType<Type>()];
    }
}
