using Microsoft.Data.Sqlite;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Files;
using RaftAkka.Views.Following;

namespace RaftAkka.Views.Checking;

/// <summary>A build of a view from a test's events, in a temporary file.</summary>
/// <param name="RowsAt">The rows after each early batch and after the last one, by their offset.</param>
/// <param name="Failure">Names the event that has failed; null if none has.</param>
internal sealed record TrialBuild(SortedDictionary<long, FileRows> RowsAt, string? Failure)
{
    // A later event can overwrite a difference, but reading all rows after each batch takes quadratic time.
    private const int EarlyEvents = 100;

    public static async Task<TrialBuild> RunAsync(
        ViewPlan plan, GivenEvents events, Division division, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-view-");
        try
        {
            var path = Path.Combine(folder.FullName, "view.db");
            var start = new ViewPosition(Token: 0, BegunAt: 0);
            using var file = ViewFile.Create(path, plan.Layout.Fingerprint, start, plan.Contexts);
            return await FillAsync(plan, file, events, division, stop).ConfigureAwait(false);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<TrialBuild> FillAsync(
        ViewPlan plan, ViewFile file, GivenEvents events, Division division, CancellationToken stop)
    {
        using var reader = FileConnection.Open(plan.Contexts, file.Path, SqliteOpenMode.ReadWrite);
        var rowsAt = new SortedDictionary<long, FileRows>();
        var progress = new ViewProgress(plan);
        var batches = new ViewBatches(plan, file, progress, events);
        try
        {
            foreach (var batch in division.Split(events.Selected))
            {
                ArraySegment<PendingEvent> rest = batch;
                while (rest.Count > 0)
                {
                    var count = await batches.TakeAsync(rest, stop).ConfigureAwait(false);
                    batches.OnReached(file.Position.Offset);
                    if (batches.IsStuck) return new TrialBuild(rowsAt, progress.Failure);

                    rest = rest[count..];
                }

                var offset = file.Position.Offset;
                if (offset <= EarlyEvents || offset == events.Selected[^1].Offset)
                    rowsAt[offset] = new FileRows(reader.Sqlite);
            }

            return new TrialBuild(rowsAt, Failure: null);
        }
        finally
        {
            await batches.RetireAsync().ConfigureAwait(false);
        }
    }
}
