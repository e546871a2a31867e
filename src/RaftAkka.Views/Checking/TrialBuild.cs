using Microsoft.Data.Sqlite;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Files;
using RaftAkka.Views.Following;

namespace RaftAkka.Views.Checking;

/// <summary>A build of a view from a test's events, in a temporary file.</summary>
/// <param name="Rows">The rows at its end.</param>
/// <param name="Failure">Names the event that has failed; null if none has.</param>
internal sealed record TrialBuild(FileRows Rows, string? Failure)
{
    public static async Task<TrialBuild> RunAsync(
        ViewPlan plan, GivenEvents events, Division division, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-view-");
        try
        {
            var path = Path.Combine(folder.FullName, "view.db");
            var start = new ViewPosition(Token: 0, BegunAt: 0);
            using var file = ViewFile.Create(path, plan.Layout.Fingerprint, start, plan.Contexts);
            var failure = await FillAsync(plan, file, events, division, stop).ConfigureAwait(false);
            using var connection = FileConnection.Open(plan.Contexts, path, SqliteOpenMode.ReadWrite);
            return new TrialBuild(new FileRows(connection.Sqlite), failure);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<string?> FillAsync(
        ViewPlan plan, ViewFile file, GivenEvents events, Division division, CancellationToken stop)
    {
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
                    if (batches.IsStuck) return progress.Failure;

                    rest = rest[count..];
                }
            }

            return null;
        }
        finally
        {
            await batches.RetireAsync().ConfigureAwait(false);
        }
    }
}
