using System.Text;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Views;

/// <summary>
/// The settings of a view. Changing which events it reads, or its version, rebuilds the view.
/// </summary>
public sealed record ViewOptions
{
    private IReadOnlyList<Type> _aggregates = [];

    /// <summary>
    /// Increment this to rebuild the view if a configuration change alters the rows that old events produce.
    /// Code changes trigger a rebuild automatically. Default 1.
    /// </summary>
    public int Version { get; set; } = 1;

    /// <summary>
    /// The prefixes of the persistence ids that the view reads; by default none, for all ids. The journal
    /// keeps their events when an actor deletes them. No view reads the events of Akka.Cluster.Sharding. For
    /// the ids of an aggregate, call <see cref="From"/> instead.
    /// </summary>
    public IReadOnlyList<string> IdPrefixes { get; set; } = [];

    /// <summary>Limits the view, and the deleted events kept for it, to this tag. Default null.</summary>
    public string? Tag { get; set; }

    /// <summary>
    /// Whether the view may start with a <see cref="Tag"/> that no event has yet, although the journal has no
    /// event adapter. Set it if your code stores <c>Tagged</c> events itself. Default false.
    /// </summary>
    public bool AllowsUnusedTag { get; set; }

    /// <summary>
    /// The types of the events that the handler gets, with their subtypes; by default none, for all events.
    /// Other events are filtered out. If their bytes name their type, they are not even deserialized, unless
    /// there is an event mender.
    /// </summary>
    public IReadOnlyList<Type> EventTypes { get; set; } = [];

    /// <summary>
    /// With a <c>SerializerWithStringManifest</c>, the manifests of the <see cref="EventTypes"/> and of the
    /// events that adapters turn into them; by default none, for all. Events with other manifests are
    /// filtered out, so those of a newer release do not stop the view.
    /// </summary>
    public IReadOnlyList<string> EventManifests { get; set; } = [];

    /// <summary>Whether to build without events that were deleted before the view existed.</summary>
    public bool AcceptsGaps { get; set; }

    /// <summary>
    /// How long a query waits for the view, or behind slow queries, at most a day. Default 10 s.
    /// </summary>
    public TimeSpan QueryTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The wait after the first failure, which doubles with each further one. Default 100 ms.
    /// </summary>
    public TimeSpan MinBackoff { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest wait after a failure, at most a day. Default 10 s.</summary>
    public TimeSpan MaxBackoff { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the handler may take for an event. After that, its token is canceled and the attempt counts
    /// as failed. By default null, for no limit.
    /// </summary>
    public TimeSpan? HandlerTimeout { get; set; }

    /// <summary>The lag above which the health check is degraded. Default 1 minute.</summary>
    public TimeSpan MaxLag { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The journal's HOCON path. Default <c>akka.persistence.journal.raft</c>.</summary>
    public string JournalPluginId { get; set; } = RaftPersistence.JournalPluginId;

    // The time limit of a batch. Tests raise it if they need a batch not to be split.
    internal TimeSpan BatchTimeMax { get; init; } = TimeSpan.FromSeconds(8);

    internal HandlerLimits Limits => new(MinBackoff, MaxBackoff, HandlerTimeout, MaxLag);

    // Sort the prefixes, so that reordering them does not register a different selection with the journal.
    internal ViewSelection Selection => new(
        Encoding.UTF8.GetBytes(Tag ?? ""),
        [.. IdPrefixes.Distinct().Order(StringComparer.Ordinal).Select(Encoding.UTF8.GetBytes)]);

    internal IdChoice Ids => new(IdPrefixes, _aggregates);

    /// <summary>The prefixes of other aggregates, whose events the servers send, too.</summary>
    internal IReadOnlyList<string> ForeignPrefixes { get; private init; } = [];

    /// <summary>Adds the ids of an aggregate to those that the view reads.</summary>
    /// <typeparam name="TAggregate">A class that the host adds with <c>AddAggregate</c>.</typeparam>
    /// <returns>The same options.</returns>
    public ViewOptions From<TAggregate>()
        where TAggregate : class
    {
        _aggregates = [.. _aggregates, typeof(TAggregate)];
        return this;
    }

    /// <summary>
    /// A copy with the resolved prefixes of its aggregates. An empty prefix stands for all ids.
    /// </summary>
    internal ViewOptions With(IdFilter ids) => this with
    {
        IdPrefixes = ids.Prefixes.Contains("") ? [] : ids.Prefixes,
        ForeignPrefixes = ids.Foreign,
    };

    internal DeclaredReader Declare(string name) =>
        new(EventConsumer.View, name, JournalPluginId, EventTypes)
        {
            RequiredTag = AllowsUnusedTag ? null : Tag,
        };

    internal IEnumerable<string> Mistakes()
    {
        if (Version < 0) yield return $"The version is {Version}. Expected 0 or more.";
        if (Tag is not null && Encoding.UTF8.GetByteCount(Tag) is 0 or > JournalLimits.TagBytesMax)
            yield return "The tag is empty or too long. Expected 1 to 1024 bytes, or null for all events.";
        if (Ids.Mistakes().FirstOrDefault() is { } ofPrefixes) yield return ofPrefixes;
        else if (Selection.Encode().Length is > ViewSelection.BytesMax and var bytes)
            yield return $"The tag and prefixes take {bytes} bytes; the limit is {ViewSelection.BytesMax}.";
        if (EventManifests is null || EventManifests.Any(string.IsNullOrEmpty))
            yield return "An event manifest is null or empty. Expected a text, or no manifests for all.";
        else if (EventManifests.Count > 0 && EventTypes is [])
            yield return "It has EventManifests, but no EventTypes. Name the types of those events too.";
        if (QueryTimeout <= TimeSpan.Zero || QueryTimeout > TimeSpan.FromDays(1))
            yield return $"The query timeout is {QueryTimeout}. Expected above 0, up to a day.";
        foreach (var mistake in Limits.Mistakes().Concat(EventTypeFilter.Mistakes(EventTypes)))
            yield return mistake;
    }
}
