using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>A backup target that answers with the tasks that the test sets. At first it is silent.</summary>
internal sealed class FakeRestoreSource : IRestoreSource
{
    /// <summary>The founding id of the cluster that wrote the backups.</summary>
    public static readonly FoundingId OldFounding = new(77);

    public Task<TargetListing> Listing { get; set; } = new TaskCompletionSource<TargetListing>().Task;

    public Task<PreparedRestore> Download { get; set; } = new TaskCompletionSource<PreparedRestore>().Task;

    public Task Mark { get; set; } = new TaskCompletionSource().Task;

    /// <summary>The names of the calls so far: list, download, adopt, discard and mark.</summary>
    public List<string> Calls { get; } = [];

    public BackupHistory? Silent { get; private set; }

    public string? Progress => null;

    public bool HasStartedEmpty { get; private set; }

    /// <summary>A listing with a full backup of each of these entries.</summary>
    public static TargetListing ListingOf(FoundingId founding, params int[] entries) => new(
        new BackupCatalogue(
            ServerStory.Group,
            from entry in entries
            let history = new HistoryId(1, founding, new Term(1))
            let time = DateTimeOffset.UnixEpoch
            select new TargetObject(
                new FullBackupName(ServerStory.Group, history, Logs.Id(entry, 1), time).Path)),
        Siblings: []);

    public void HasBackupsOf(params int[] entries) =>
        Listing = Task.FromResult(ListingOf(OldFounding, entries));

    public void HasNoBackups(params SiblingFacts[] siblings) =>
        Listing = Task.FromResult(ListingOf(OldFounding) with { Siblings = siblings });

    public void FailsToList(string facts) =>
        Listing = Task.FromException<TargetListing>(new IOException(facts));

    public void DownloadsBackupsOf(ClusterId source) =>
        Download = Task.FromResult(new PreparedRestore("It has restored entry 5.", source));

    public int CountOf(string call) => Calls.Count(one => one == call);

    public void OnEmptyStart() => HasStartedEmpty = true;

    public Task<TargetListing> ListAsync() => Record("list", Listing);

    public Task<PreparedRestore> PrepareAsync(BackupCatalogue catalogue, LogIdentity identity) =>
        Record("download", Download);

    public Task MarkRestoredAsync(RestoreNote restore, IReadOnlyList<string> addresses) =>
        Record("mark", Mark);

    public void Adopt(BackupHistory? silent) => Silent = Record("adopt", silent);

    public void Discard() => Calls.Add("discard");

    public void AwaitCleanUp()
    {
    }

    private T Record<T>(string call, T result)
    {
        Calls.Add(call);
        return result;
    }
}
