using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Shapes;

namespace RaftAkka.Persistence.Catalog;

/// <summary>Compares the classes of events and messages with the shapes that they have had.</summary>
/// <param name="journal">A client that does not wait for the gate.</param>
/// <param name="payloads">Provides the application's serializers.</param>
/// <param name="written">Lists the classes that this process stores.</param>
internal sealed class StoredClasses(JournalClient journal, Payloads payloads, WrittenClasses written)
    : ICatalogPart
{
    private readonly KnownBuilds _builds = new(payloads);
    private readonly WitnessSearch _witnesses = new(journal);
    private readonly Dictionary<StoredType, (Type Class, ClassShape Shape)?> _today = [];

    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        var (conflicts, entries) = (new List<Conflict>(), new List<CatalogEntry>());
        var (shapes, builds) = (catalog.Shapes(), KnownBuilds.In(catalog));
        var newBuild = _builds.EntryBeside(builds);
        foreach (var stored in catalog.StoredClasses())
        {
            if (TodayOf(stored) is not var (type, today)) continue;

            var (own, ran) = (ClassEntries.OfShape(stored, today), shapes[stored].ToList());
            if (ran.LastOrDefault()?.Name != own.Name) entries.Add(own);

            // A release may have run before the class was first stored, and so have recorded no shape. So a
            // known build is accepted like a known shape.
            var hasRun = newBuild is null && builds.HasAll(today.Assemblies);
            if (hasRun || ran is [] || ran.Exists(one => one.Name == own.Name)) continue;

            var earlier = ran.ConvertAll(one => one.As<ClassShape>());
            foreach (var risk in ShapeComparison.RisksOf(type, stored.Serializer, payloads, today, earlier))
            {
                // An operator has accepted the risk, so a search for affected values would only delay the
                // start.
                if (new Conflict(risk.Subject, risk.Text).IsAcceptedIn(catalog)) continue;
                if (await _witnesses.FindAsync(catalog, stored, risk, earlier, token).ConfigureAwait(false)
                    is { } witness)
                    conflicts.Add(new Conflict(risk.Subject, $"{risk.Text} {witness}".TrimEnd()));
            }
        }

        if (newBuild is not null) entries.Add(newBuild);
        return new Comparison(conflicts, entries);
    }

    /// <inheritdoc cref="WrittenClasses.OnRecorded"/>
    public void OnRecorded(CatalogContent catalog) => written.OnRecorded(catalog, journal, payloads);

    private (Type Class, ClassShape Shape)? TodayOf(StoredType stored)
    {
        if (_today.TryGetValue(stored, out var known)) return known;

        return _today[stored] = stored.FindClass(payloads) is { } type
            && ClassShape.Of(type, stored.Serializer, payloads) is { } shape
                ? (type, shape)
                : null;
    }
}
