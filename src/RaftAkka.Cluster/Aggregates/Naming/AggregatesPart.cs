using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Aggregates.Naming;

/// <summary>
/// Refuses a release whose aggregate names would make stored data unreachable. A difference from the catalog
/// alone causes no refusal: each refusal cites an id or a message that exists in the journal.
/// </summary>
/// <param name="today">The aggregates of this release.</param>
/// <param name="stored">Looks up stored data in the journal.</param>
/// <param name="applies">Whether an aggregate of this release applies the events of some classes.</param>
internal sealed class AggregatesPart(
    IReadOnlyList<AggregateEntry> today, StoredUnderNames stored,
    Func<AggregateEntry, HashSet<StoredType>, bool> applies)
    : ICatalogPart
{
    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        var ran = AggregateEntry.AllIn(catalog);
        var (added, conflicts) = (today.Except(ran).ToList(), new List<Conflict?>());
        foreach (var own in added)
        {
            var earlier = FindEarlier(own, ran);
            conflicts.Add(await FindMovedIdsAsync(own, earlier, ran, token).ConfigureAwait(false)
                ?? await FindTakenIdsAsync(own, ran, token).ConfigureAwait(false));
            if (earlier is []) conflicts.Add(await FindLeftIdsAsync(own, ran, token).ConfigureAwait(false));
            conflicts.Add(await FindLeftQueueAsync(own, earlier, ran, token).ConfigureAwait(false));
            conflicts.Add(await FindTakenQueueAsync(own, ran, token).ConfigureAwait(false));
        }

        return new Comparison([.. conflicts.OfType<Conflict>()], added.ConvertAll(own => own.ToEntry()));
    }

    private static string Quote(string stored) => $"\"{MessageText.Line(stored)}\"";

    // Finds the earlier catalog entries of the same aggregate, latest first. A match by state type counts
    // only if no other current class is that entry's successor.
    private List<AggregateEntry> FindEarlier(AggregateEntry own, List<AggregateEntry> ran) =>
    [
        .. ran.Where(one => one.System == own.System).Where(one => one.Class == own.Class
            || (own.State is not null && one.State == own.State
                && !today.Any(other => other != own && IsHeir(other, one))))
            .Reverse(),
    ];

    private static bool IsHeir(AggregateEntry next, AggregateEntry old) =>
        next.Class == old.Class || next.IdPrefix == old.IdPrefix;

    private async Task<Conflict?> FindMovedIdsAsync(
        AggregateEntry own, List<AggregateEntry> earlier, List<AggregateEntry> ran, CancellationToken token)
    {
        if (earlier.Exists(one => one.IdPrefix == own.IdPrefix)) return null;

        var prefixes = ran.ConvertAll(one => one.IdPrefix);
        foreach (var old in earlier.DistinctBy(one => one.IdPrefix))
        {
            if (await stored.FindIdAsync(old.IdPrefix, prefixes, token).ConfigureAwait(false) is not { } id)
                continue;
            if (await HasRunUnlistedAsync(own, prefixes, token).ConfigureAwait(false)) return null;

            var was = old.Class == own.Class ? "" : $", as the class {old.Class} with the same state";
            return new Conflict(
                $"{own.Class}.IdPrefix={own.IdPrefix} in {own.System}, not {old.IdPrefix}",
                $"The aggregate {own.Class} has the name '{own.Name}' and the IdPrefix '{own.IdPrefix}', but "
                + $"it has stored events under '{old.IdPrefix}'{was}, such as those of {Quote(id)}. Its ids "
                + $"would begin again without them. Add it as '{old.Name}' as before, or set "
                + $"IdPrefix = \"{old.IdPrefix}\" and Region = \"{old.Region}\".");
        }

        return null;
    }

    // If the class, the state and the name have all changed, only the events identify a renamed aggregate.
    // They prove nothing if another aggregate applies them too, or if the new aggregate already has ids.
    private async Task<Conflict?> FindLeftIdsAsync(
        AggregateEntry own, List<AggregateEntry> ran, CancellationToken token)
    {
        var prefixes = ran.ConvertAll(one => one.IdPrefix);
        var gone = ran.Where(one => one.System == own.System && !today.Any(next => IsHeir(next, one)));
        foreach (var old in gone.Reverse().DistinctBy(one => one.IdPrefix))
        {
            if (await stored.FindIdAsync(old.IdPrefix, prefixes, token).ConfigureAwait(false) is not { } id)
                continue;

            var events = await stored.SampleClassesAsync(old.IdPrefix, prefixes, token).ConfigureAwait(false);
            if (!today.Where(next => applies(next, events)).SequenceEqual([own])
                || await stored.FindIdAsync(own.IdPrefix, prefixes, token).ConfigureAwait(false) is not null)
                continue;

            return new Conflict(
                $"{own.Class}.IdPrefix={own.IdPrefix} in {own.System}, not {old.IdPrefix}",
                $"The new aggregate {own.Class} applies the events that {old.Class} has stored under "
                + $"'{old.IdPrefix}', such as those of {Quote(id)}, and this release lacks that class. With "
                + $"the IdPrefix '{own.IdPrefix}', its ids would begin again without them. Add it as "
                + $"'{old.Name}', or set IdPrefix = \"{old.IdPrefix}\" and Region = \"{old.Region}\".");
        }

        return null;
    }

    // Decisions under a prefix that is unrelated to all prefixes in the catalog predate the catalog. So this
    // aggregate was not renamed: it has run beside the other one, in another program of the cluster.
    private async Task<bool> HasRunUnlistedAsync(
        AggregateEntry own, List<string> listed, CancellationToken token) =>
        !listed.Exists(one => own.IdPrefix.StartsWith(one, StringComparison.Ordinal))
        && await stored.FindDecidedIdAsync(own.IdPrefix, listed, token).ConfigureAwait(false) is not null;

    private async Task<Conflict?> FindTakenIdsAsync(
        AggregateEntry own, List<AggregateEntry> ran, CancellationToken token)
    {
        var prefixes = ran.ConvertAll(one => one.IdPrefix);
        var owners = prefixes.Where(one => own.IdPrefix.StartsWith(one, StringComparison.Ordinal));
        if (owners.MaxBy(one => one.Length) is not { } shorter || shorter == own.IdPrefix
            || today.FirstOrDefault(other => other.IdPrefix == shorter) is not { } owner
            || await stored.FindDecidedIdAsync(own.IdPrefix, prefixes, token).ConfigureAwait(false)
                is not { } id)
            return null;

        return new Conflict(
            $"{own.Class}.IdPrefix={own.IdPrefix} in {own.System}, below {shorter}",
            $"The aggregate {own.Class} has the IdPrefix '{own.IdPrefix}', so it would take {Quote(id)}, "
            + $"which has the events of the id {Quote(id[shorter.Length..])} of {owner.Class}. Give it a "
            + $"name or an IdPrefix that does not begin with '{shorter}'.");
    }

    private async Task<Conflict?> FindLeftQueueAsync(
        AggregateEntry own, List<AggregateEntry> earlier, List<AggregateEntry> ran, CancellationToken token)
    {
        var withSameIds = ran.Where(one => one.System == own.System && one.IdPrefix == own.IdPrefix);
        var regions = earlier.Concat(withSameIds).Select(one => one.Region).Distinct().ToList();
        if (regions.Contains(own.Region)) return null;

        foreach (var old in regions)
            if (await stored.FindRecipientAsync(old, token).ConfigureAwait(false) is { } recipient)
                return new Conflict(
                    $"{own.Class}.Region={own.Region} in {own.System}, not {old}",
                    $"The aggregate {own.Class} has the Region '{own.Region}', but messages or reminders "
                    + $"wait for it in '{old}', such as one for {Quote(recipient)}. They would never arrive. "
                    + $"Set Region = \"{old}\".");

        return null;
    }

    private async Task<Conflict?> FindTakenQueueAsync(
        AggregateEntry own, List<AggregateEntry> ran, CancellationToken token)
    {
        var systems = ran.Where(one => one.Region == own.Region).Select(one => one.System).ToList();
        if (systems is not [.., var owner] || systems.Contains(own.System)
            || await stored.FindRecipientAsync(own.Region, token).ConfigureAwait(false) is not { } recipient)
            return null;

        return new Conflict(
            $"Region={own.Region} in {own.System}",
            $"The Region '{own.Region}' of the aggregate {own.Class} has messages or reminders of the actor "
            + $"system '{owner}', such as one for {Quote(recipient)}, but this one is named '{own.System}'. "
            + "If that is another application, give this aggregate another name and Region. Otherwise keep "
            + "the actor system's name.");
    }
}
