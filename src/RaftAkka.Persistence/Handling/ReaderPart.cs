using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// The value of the entry <c>reader/KIND/NAME/HASH</c>, which is a stored format. The hash covers the first
/// two members.
/// </summary>
/// <param name="System">The name of the actor system.</param>
/// <param name="Listed">The stored names of its event types, and of their subclasses.</param>
/// <param name="Converted">The other stored classes that it takes, as through the event mender.</param>
internal sealed record ReaderEntry(string System, StoredType[] Listed, StoredType[] Converted);

/// <summary>
/// Refuses a view or a projection that would skip stored events which it has taken before, and a projection
/// that would take the offsets of another actor system's.
/// </summary>
internal sealed class ReaderPart(DeclaredReader reader, JournalClient journal, Payloads payloads)
    : ICatalogPart
{
    // A refused instance compares again and again, and a search may read the whole journal.
    private readonly Dictionary<StoredType, StoredValue?> _examples = [];

    private string System => payloads.System.Name;

    private bool IsProjection => reader.Kind == EventConsumer.Projection;

    private StoredType[] Listed => field ??=
    [
        .. reader.EventTypes.SelectMany(ClassesOf).SelectMany(NamesOf).Distinct()
            .OrderBy(one => one.Serializer).ThenBy(one => one.Name, StringComparer.Ordinal),
    ];

    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        // The reader's own start reports its mistakes.
        if (EventTypeFilter.Mistakes(reader.EventTypes).Any() || (reader.EventTypes is [] && !IsProjection))
            return new Comparison([], []);

        var prefix = $"reader/{reader.Kind}/{reader.Name}/";
        var name = prefix + CatalogValues.HashOf(new ReaderEntry(System, Listed, Converted: []));
        var ran = catalog.Under(prefix).Select(entry => entry.As<ReaderEntry>()).ToList();
        var same = catalog.Find(name)?.As<ReaderEntry>();

        // With a list that has run, this is a restart or a rollback. It only must not convert less than then.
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
        var own = CatalogValues.EntryOf(name, new ReaderEntry(System, Listed, [.. converted]));
        var isRecorded = same is not null && same.Converted.ToHashSet().SetEquals(converted);
        return new Comparison(conflicts, isRecorded ? [] : [own]);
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

    // If the mender fails for the event, the reader stops there, and says why.
    private bool Converts(StoredValue example) =>
        new EventDecoder(payloads).Decode(example.Record.Span).Failure is null or { IsOfMender: true };

    private async Task<string?> FindOwnerAsync(List<ReaderEntry> ran, CancellationToken token)
    {
        if (!IsProjection || ran is [] || ran.Exists(one => one.System == System)) return null;

        var read = new ReadProgress(ProjectionClient.KeyOf(reader.Name));
        return await journal.QueryAsync(read, token).ConfigureAwait(false) is null ? null : ran[^1].System;
    }

    private Conflict Skips(StoredValue example) => new(
        $"{reader.Key} skips {example.Type.Serializer}/{example.Type.Name}",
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
