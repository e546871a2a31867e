using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Thrown when this node cannot run a projection until an operator or a deploy fixes the cause.
/// </summary>
internal sealed class ProjectionHaltedException(string message) : InvalidOperationException(message)
{
    /// <summary>Whether no node can run it with this release, so a rollout must stop.</summary>
    public bool StopsRollout { get; init; }
}

/// <summary>
/// Registers a projection in the journal with this node's tag and worker count. The count is only set at
/// startup, so an old and a new count never compete for slices.
/// </summary>
internal sealed class ProjectionRegistration(ProjectionPlan plan)
{
    private bool _hasWorkers;
    private bool _hasExisted;

    /// <exception cref="ProjectionHaltedException">
    /// The projection was removed, or must keep a different tag.
    /// </exception>
    public async Task<ProjectionStatus> KeepAsync(CancellationToken stop)
    {
        while (true)
        {
            if (await plan.Client.ReadAsync(plan.Key, stop).ConfigureAwait(false) is { } progress)
            {
                _hasExisted = true;
                var status = ProjectionClient.StatusOf(plan.Name, progress);
                if (status.Tag != plan.Options.Tag) await RetireAsync(status.Tag, stop).ConfigureAwait(false);
                else if (_hasWorkers |= status.Workers == plan.Options.Workers) return status;
            }
            else if (_hasExisted)
            {
                throw new ProjectionHaltedException(
                    $"The projection '{plan.Name}' was removed while this instance had it. A restart of the "
                    + "instance begins it anew, and repeats its effects. Deploy a release without it first.");
            }

            var command = new RegisterProjection(plan.Key, plan.Tag, plan.Options.Workers);
            var reply = await plan.Client.Journal.ExecuteAsync(command, stop).ConfigureAwait(false);
            _hasWorkers = reply is TooManyProjections
                ? throw new ArgumentException(
                    $"The journal has its limit of {JournalLimits.ProjectionsMax} projections. Remove one.")
                : true;
        }
    }

    private static string Describe(string? tag) =>
        tag is null ? "all events" : $"the tag '{MessageText.Line(tag)}'";

    // An earlier release would skip the events with the newer tag, so only an operator may switch back to an
    // old tag.
    private async Task RetireAsync(string? stored, CancellationToken stop)
    {
        var journal = plan.Client.Journal;
        var facts = $"The projection '{plan.Name}' has offsets for {Describe(stored)}, and this node wants "
            + $"{Describe(plan.Options.Tag)}, so it runs no workers.";
        if (await journal.ReadRevisionAsync(stop).ConfigureAwait(false) is null
            || await journal.ReadCatalogAsync(stop).ConfigureAwait(false) is not { } catalog)
            throw new ProjectionHaltedException(
                $"{facts} A tag can only change once the journal has adopted feature level 7. Keep the old "
                + "tag until 'raftakka-journal status' shows that level.")
            { StopsRollout = true };

        var back = new Conflict(
            $"projection '{plan.Name}' returns to the tag {plan.Options.Tag}",
            $"{facts} Another release has replaced this node's tag, and the projection continues when that "
                + "one runs. If this node's release is the one to stay, accept the change.");
        var retiredAt = catalog.Find(EntryOf(plan.Options.Tag).Name)?.Revision ?? 0;
        var removedAt = ReaderEntry.RemovedAt(catalog, EventConsumer.Projection, plan.Name);
        if (retiredAt > Math.Max(back.AcceptedAt(catalog) ?? 0, removedAt))
            throw new ProjectionHaltedException(back.ToString());

        await journal.TryChangeCatalogAsync(revision: null, [EntryOf(stored)], stop).ConfigureAwait(false);
    }

    // The entry's name is a stored format.
    private CatalogEntry EntryOf(string? formerTag) =>
        new($"former-tag/{plan.Name}/{CatalogValues.HashOf(formerTag)}", "{}"u8.ToArray());
}
