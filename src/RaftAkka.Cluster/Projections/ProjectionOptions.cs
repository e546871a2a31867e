using System.Text;
using Akka.Event;
using Akka.Persistence.Journal;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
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
    private IReadOnlyList<Type> _aggregates = [];

    /// <summary>
    /// The prefixes of the persistence ids that the projection reads; by default none, for all ids. For the
    /// ids of an aggregate, call <see cref="From"/> instead.
    /// </summary>
    public IReadOnlyList<string> IdPrefixes { get; set; } = [];

    /// <summary>
    /// The tag of the events; by default null, for all events. After a change, the projection continues from
    /// its offset. A return to a former tag needs an operator's consent.
    /// </summary>
    public string? Tag { get; set; }

    /// <summary>
    /// Whether the projection may start with a <see cref="Tag"/> that no event has yet, although the journal
    /// has no event adapter. Set it if your code stores <c>Tagged</c> events itself. Default false.
    /// </summary>
    public bool AllowsUnusedTag { get; set; }

    /// <summary>
    /// The types of the events that the handler gets, with their subtypes; by default none, for all events.
    /// Other events are filtered out. Unless there is an event mender, they are not deserialized if their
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

    internal IdChoice Ids => new(IdPrefixes, _aggregates);

    /// <summary>
    /// How long a node runs no workers after one of them has had to wait for an event class. Tests lower it.
    /// </summary>
    internal TimeSpan Absence { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Adds the ids of an aggregate to those that the projection reads.</summary>
    /// <typeparam name="TAggregate">A class that the host adds with <c>AddAggregate</c>.</typeparam>
    /// <returns>The same options.</returns>
    public ProjectionOptions From<TAggregate>()
        where TAggregate : class
    {
        _aggregates = [.. _aggregates, typeof(TAggregate)];
        return this;
    }

    internal static ProjectionOptions Read(SettingReader section)
    {
        section.RefuseUnknown([
            "handler", "tag", "workers", "on-failure", "attempts", "min-backoff", "max-backoff", "max-lag",
            "handler-timeout", "role", "journal-plugin-id", "event-types", "has-external-effects",
            "id-prefixes", "allows-unused-tag",
        ]);
        var usual = new ProjectionOptions();
        return new ProjectionOptions
        {
            IdPrefixes = [.. section.Texts("id-prefixes")],
            Tag = section.ExactText("tag"),
            AllowsUnusedTag = section.Boolean("allows-unused-tag", usual.AllowsUnusedTag),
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

    internal DeclaredReader Declare(string name, string? handler) =>
        new(EventConsumer.Projection, name, JournalPluginId, EventTypes)
        {
            Ids = Ids,
            Handler = handler,
            RequiredTag = AllowsUnusedTag ? null : Tag,
        };

    internal EventTypeFilter FilterFor(Payloads payloads, EventAdapters adapters, ILoggingAdapter log) =>
        new(EventTypes, payloads, adapters, log) { Ids = Ids.Resolve(payloads.System) };

    internal IEnumerable<string> Mistakes()
    {
        if (Tag is not null && Encoding.UTF8.GetByteCount(Tag) is 0 or > JournalLimits.TagBytesMax)
            yield return "The tag is empty or too long. Expected 1 to 1024 bytes, or null for all events.";
        if (Workers is < 1 or > Slices.Count) yield return $"It has {Workers} workers. Expected 1 to 1024.";
        if (!Enum.IsDefined(OnFailure)) yield return $"OnFailure is {OnFailure}. Expected Retry or Skip.";
        if (Attempts < 1) yield return $"It has {Attempts} attempts. Expected at least 1.";
        foreach (var mistake in Limits.Mistakes().Concat(EventTypeFilter.Mistakes(EventTypes)))
            yield return mistake;
        foreach (var mistake in Ids.Mistakes()) yield return mistake;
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
