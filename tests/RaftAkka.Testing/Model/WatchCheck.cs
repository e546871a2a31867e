using RaftAkka.KeyValue.Data;

namespace RaftAkka.Testing.Model;

/// <summary>
/// Checks what one watcher gets against the model: every change in its range, in order, once, all of a revision together, and
/// nothing else. The check outlives a watch, so it also covers a watcher that resumes after <see cref="Last"/>.
/// </summary>
internal sealed class WatchCheck(StoreModel model, WatchQuery query)
{
    /// <summary>The watcher has everything up to this revision.</summary>
    public long Last { get; private set; } = query.From - 1;

    /// <summary>The first broken guarantee, with the facts; null if all hold.</summary>
    public string? Broken { get; private set; }

    /// <summary>The watcher gets the changes of a revision, or a progress report.</summary>
    public void Received(RevisionChanges returned)
    {
        var revision = returned.Revision;
        if (revision == Last && returned.Changes.Count == 0 && query.WithProgress) return;   // An idle store.
        if (revision == Last) Broken ??= $"not unique: revision {revision} comes twice";
        if (revision < Last) Broken ??= $"not ordered: revision {revision} comes after {Last}";
        if (revision > model.Revision) Broken ??= $"not bookmarkable: revision {revision} does not exist yet";
        if (Broken is not null) return;

        ExpectNothingUpTo(revision - 1);
        var (expected, actual) = (Expected(revision), string.Join(' ', returned.Changes.Select(Show).Order(StringComparer.Ordinal)));
        if (expected != actual)
            Broken ??= $"not {(actual.Length == 0 ? "bookmarkable" : "atomic")}: revision {revision} has '{expected}', not '{actual}'";
        Last = revision;
    }

    /// <summary>The watcher hears that its next revision was compacted, and continues after the earliest one.</summary>
    /// <param name="earliest">The revision at which the history begins.</param>
    /// <param name="unknownThrough">The server has started from a snapshot without the changes up to this revision.</param>
    public void Compacted(long earliest, long unknownThrough)
    {
        if (Last >= earliest) Broken ??= $"not resumable: refused after revision {Last}, although the history begins at {earliest}";
        else if (Last >= unknownThrough && !HasOwnChangeUpTo(earliest))
            Broken ??= $"ended without a reason: none of its keys changed from revision {Last + 1} to {earliest}";
        Last = earliest;
    }

    /// <summary>The watcher has caught up with a revision.</summary>
    public void ExpectNothingUpTo(long revision)
    {
        for (; Last < revision; Last++)
            if (Expected(Last + 1) is { Length: > 0 } missed) Broken ??= $"not reliable: missed '{missed}' of revision {Last + 1}";
    }

    /// <summary>Whether the model has a change that the watcher has yet to get.</summary>
    public bool IsBehind() => Enumerable.Range((int)Last + 1, (int)(model.Revision - Last)).Any(next => Expected(next).Length > 0);

    private bool HasOwnChangeUpTo(long revision) => Enumerable.Range((int)Last + 1, (int)(revision - Last))
        .Any(next => model.ChangesOf(next).Any(change => ModelRules.Contains(query.Keys, change.Key)));

    private string Expected(long revision) => string.Join(' ', model.ChangesOf(revision)
        .Where(change => query.Only is not { } kind || kind == (change.After is null ? ChangeKind.Delete : ChangeKind.Put))
        .Where(change => ModelRules.Contains(query.Keys, change.Key))
        .Select(change => Show(
            change.Key, change.After?.Value ?? "", change.After?.Version ?? new KeyVersion(0, revision, 0),
            query.WithPrevious && change.Before is { } before ? $"{before.Value}{before.Version}" : ""))
        .Order(StringComparer.Ordinal));

    private static string Show(KeyValueChange change) => Show(
        change.KeyText, change.ValueText, change.Entry.KeyVersion,
        change.Previous is { } before ? $"{before.ValueText}{before.KeyVersion}" : "");

    private static string Show(string key, string value, KeyVersion version, string before) => $"{key}={value}{version}<{before}";
}
