using System.Collections.Concurrent;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Finds the classes whose events a projection has already moved past, such as another program's. Below
/// feature level 7, a worker never waits at an event of such a class. Thread-safe.
/// </summary>
internal sealed class PassedClasses(ProjectionPlan plan)
{
    private const long Found = -1;

    // For each class, the offset up to which the journal has none of its events.
    private readonly ConcurrentDictionary<StoredType, long> _searched = new();

    public async Task<bool> HasAsync(StoredType stored, CancellationToken stop)
    {
        var after = _searched.GetValueOrDefault(stored);
        if (after == Found) return true;
        if (await plan.Client.ReadAsync(plan.Key, stop).ConfigureAwait(false) is not { Offset: var passed })
            return false;

        var has = await plan.Client.Journal.ReadEventValuesAsync(after, passed, stop)
            .AnyAsync(one => one.Offset <= passed && one.Type == stored, stop).ConfigureAwait(false);
        _searched[stored] = has ? Found : passed;
        return has;
    }
}
