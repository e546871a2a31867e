using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Records the classes that a view or a projection handles. It refuses a reader that would skip stored events
/// which it handled before, and a projection that would take over the offsets of another actor system's
/// projection.
/// </summary>
internal sealed class ReaderPart(DeclaredReader reader, JournalClient journal, Payloads payloads)
    : ICatalogPart
{
    // Caches the results, because a refused instance keeps repeating the comparison, and a search may read
    // the whole journal.
    private readonly Dictionary<StoredType, StoredValue?> _examples = [];
    private readonly UpcastSearch _upcasts = new(reader, journal, payloads);

    /// <summary>The name of this release's entry.</summary>
    public string EntryName =>
        field ??= ReaderEntry.PrefixOf(reader.Kind, reader.Name) + CatalogValues.HashOf(Hashed);

    private ReaderEntry Hashed => new(System, Listed, []) { Ids = reader.Ids?.Resolve(payloads.System) };

    private string System => payloads.System.Name;

    private bool IsProjection => reader.Kind == EventConsumer.Projection;

    private StoredType[] Listed => field ??=
    [
        .. reader.EventTypes.SelectMany(ClassesOf).SelectMany(NamesOf).Distinct()
            .OrderBy(one => one.Serializer).ThenBy(one => one.Name, StringComparer.Ordinal),
    ];

    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        // Skip invalid options, which the reader reports itself when it starts.
        if (EventTypeFilter.Mistakes(reader.EventTypes).Concat(reader.Ids?.Mistakes() ?? []).Any()
            || (reader.EventTypes is [] && !IsProjection))
            return new Comparison([], []);

        var lists = ReaderEntry.ListsOf(catalog, reader.Kind, reader.Name).ToList();
        var ran = lists.ConvertAll(entry => entry.As<ReaderEntry>());
        var same = lists.Find(entry => entry.Name == EntryName)?.As<ReaderEntry>();

        // If the same list has run before, this is a restart or a rollback. The release then only needs to
        // convert the classes that it converted before.
        var taken = same?.Converted ?? ran.SelectMany(one => one.Listed.Concat(one.Converted));
        var conflicts = new List<Conflict>();
        var converted = catalog.StoredClasses().Except(Listed).Where(IsOfEventType).ToList();
        foreach (var lacked in reader.EventTypes is [] ? [] : taken.Distinct())
        {
            if (await FindUnresolvedAsync(catalog, lacked, token).ConfigureAwait(false) is not { } example)
                continue;

            if (Converts(example)) converted.Add(lacked);
            else if (!EventTypeFilter.MayBeNamed(reader.EventTypes, lacked)) conflicts.Add(Skips(example));
        }

        if (await FindOwnerAsync(ran, token).ConfigureAwait(false) is { } owner) conflicts.Add(Shares(owner));
        var own = Hashed with
        {
            Converted = [.. converted],
            Upcast = IsProjection ? await _upcasts.FindAsync(catalog, token).ConfigureAwait(false) : null,
        };
        return new Comparison(conflicts, ChangeFor(own, lists, catalog));
    }

    // An existing entry is rewritten, which gives it a newer revision, if this release lists a dropped class.
    // It is also rewritten if this release handles all types or more ids: it must then come after the
    // narrower releases, so that their workers wait for it.
    private CatalogEntry[] ChangeFor(ReaderEntry own, List<CatalogEntry> lists, CatalogContent catalog)
    {
        if (lists.Find(one => one.Name == EntryName) is not { } entry)
            return [CatalogValues.EntryOf(EntryName, own)];

        var same = entry.As<ReaderEntry>();
        var taken = own.Listed is []
            ? catalog.StoredClasses().Where(one => one.FindClass(payloads) is not null)
                .Select(one => one.Name)
            : own.Classes;
        if (same.Converted.ToHashSet().SetEquals(own.Converted)
            && !own.Classes.Except(same.Classes).Any() && !taken.Any(IsDropped)
            && !lists.Exists(one => one.Revision > entry.Revision && own.IsWiderThan(one.As<ReaderEntry>())))
            return [];

        var upcast = (same.Upcast ?? []).Where(one => !IsDropped(one)).Union(own.Upcast ?? []);
        return [CatalogValues.EntryOf(EntryName, own with { Upcast = [.. upcast] })];

        bool IsDropped(string stored) =>
            ReaderEntry.Skipping(reader.Key, stored).AcceptedAt(catalog) > entry.Revision;
    }

    private IEnumerable<Type> ClassesOf(Type named) => named.IsSealed
        ? [named]
        : (named.IsOfDotNet() ? [] : DerivedTypes.TypesOf(named.Assembly))
            .Concat(payloads.TypedValues?.Names.OwnTypes ?? []).Append(named)
            .Where(one => one is { IsAbstract: false, ContainsGenericParameters: false })
            .Where(named.IsAssignableFrom);

    // An application may have stored a class with Akka's JSON before it had typed values.
    private IEnumerable<StoredType> NamesOf(Type type)
    {
        yield return StoredType.InJson(type);
        if (payloads.TypedValues?.Names.Of(type) is { } typed)
            yield return new StoredType(TypedValueSerializer.Id, typed.Name);
    }

    private bool IsOfEventType(StoredType stored) => reader.EventTypes is not []
        && stored.FindClass(payloads) is { } type && reader.EventTypes.Any(type.IsAssignableTo);

    /// <returns>An event of the class; null if this release has the class, or if none is stored.</returns>
    private async Task<StoredValue?> FindUnresolvedAsync(
        CatalogContent catalog, StoredType stored, CancellationToken token)
    {
        if (catalog.FindEvents(stored) is not { After: { } after } || stored.FindClass(payloads) is not null)
            return null;
        if (_examples.TryGetValue(stored, out var known)) return known;

        return _examples[stored] = await journal.ReadEventValuesAsync(after, catalog.LastOffset, token)
            .Where(one => one.Type == stored).Select(one => (StoredValue?)one).FirstOrDefaultAsync(token)
            .ConfigureAwait(false);
    }

    // An upcaster that fails still counts as converting: the reader then stops at the event, and reports why.
    private bool Converts(StoredValue example) =>
        new EventDecoder(payloads).Decode(example.Record.Span).Failure is null or { IsOfMender: true };

    private async Task<string?> FindOwnerAsync(List<ReaderEntry> ran, CancellationToken token)
    {
        if (!IsProjection || ran is [] || ran.Exists(one => one.System == System)) return null;

        var read = new ReadProgress(ProjectionClient.KeyOf(reader.Name));
        return await journal.QueryAsync(read, token).ConfigureAwait(false) is null ? null : ran[^1].System;
    }

    private Conflict Skips(StoredValue example) => new(
        ReaderEntry.Skipping(reader.Key, example.Type.Name).Subject,
        $"The {reader.Key} has taken events of the class {example.Type.Name}, but this release lacks that "
        + $"class, so it would skip them. The first one has the offset {example.Offset}. "
        + (example.Type.Serializer == TypedValueSerializer.Id
            ? $"If you have renamed the class, give it [StoredName(\"{example.Type.Name}\")]. Or convert "
            : "Give the class its old name, or convert ")
        + "the old events with WithEventMender.");

    private Conflict Shares(string owner) => new(
        $"{reader.Key} in {System}",
        $"The {reader.Key} has offsets of the actor system '{owner}', but this one is named '{System}'. "
        + "If that is another application, give this projection another name. Otherwise keep the actor "
        + "system's name.");
}
