using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Startup;

/// <summary>
/// Prepares a restore at startup, and retries it after a failure. An attempt lists the target, downloads the
/// backups, and lists the target again. The cluster that wrote the backups may still run where this server's
/// settings or network cannot reach it, and only new writes to the target reveal that.
/// </summary>
internal sealed class RestoreAttempts(ServerContext server, IRestoreSource source)
{
    // Even an idle leader writes to the target twice per loss-max. So a target that stays unchanged for this
    // multiple of loss-max has missed at least two writes.
    private const double SilentLosses = 1.25;

    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(10);

    private Step? _step;
    private (string Facts, TimeSpan Until)? _failure;
    private (FoundingId Founding, ClusterId Name)? _otherSource;
    private TimeSpan _delay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the target must stay unchanged. The wait is not shortened for old backups, because a wrong
    /// clock makes a live cluster's backups look old.
    /// </summary>
    public TimeSpan Watch => SilentLosses * server.Settings.BackupLossMax;

    /// <inheritdoc cref="IRestoreSource.Progress"/>
    public string? Progress => source.Progress;

    /// <summary>Why the last attempt has failed; null if the next one is due.</summary>
    public string? Failure => _failure is var (facts, until) && server.Now < until ? facts : null;

    /// <summary>The cluster that wrote the backups, if a download has shown that it is not ours.</summary>
    public ClusterId? OtherSource => _otherSource?.Name;

    /// <summary>Call with each new listing, because the operator may have mounted other backups.</summary>
    public void OnListed(BackupCatalogue catalogue)
    {
        if (catalogue.Head?.Id.Founding != _otherSource?.Founding) _otherSource = null;
    }

    /// <summary>Call regularly while the start rule's decision is to restore.</summary>
    /// <returns>The restore, once the server may adopt it; otherwise null.</returns>
    public PreparedRestore? Advance()
    {
        _step ??= new Listing(source.ListAsync());
        while (_step is { Work.IsCompleted: true } done)
        {
            if (done.Work.Exception?.InnerException is { } failure) return Fail(StartTexts.Of(failure));

            switch (done)
            {
                case Listing listing:
                    _step = Download(listing.Result.Result.Catalogue);
                    break;
                case Downloading download when download.Result.Result.Source != server.Settings.Cluster:
                    // No need to watch the target: a restore under another name replaces no cluster.
                    _otherSource = (download.From.Head!.Id.Founding, download.Result.Result.Source);
                    return download.Result.Result;
                case Downloading download when server.Now < download.WatchEnds:
                    return null;
                case Downloading download:
                    _step = new Confirming(source.ListAsync(), download);
                    break;
                case Confirming confirming:
                    return confirming.IsUnchanged
                        ? confirming.Download.Result.Result
                        : Fail(StartTexts.IsStillWritten(server.Settings.BackupTarget!));
            }
        }

        return null;
    }

    /// <summary>Lets the prepared restore replace the log at the server's next start.</summary>
    public void Adopt()
    {
        source.Adopt((_step as Confirming)?.Download.From.Head);
        _step = new Adopted();
    }

    /// <summary>Ends the present attempt, and deletes its data.</summary>
    public void Discard()
    {
        if (_step is Downloading or Confirming) source.Discard();
        if (_step is not Adopted) _step = null;
    }

    private Downloading Download(BackupCatalogue catalogue)
    {
        var identity = new LogIdentity(server.Settings.Cluster, server.Settings.Group, server.Id);
        return new Downloading(source.PrepareAsync(catalogue, identity), catalogue, server.Now + Watch);
    }

    private PreparedRestore? Fail(string facts)
    {
        Discard();
        _failure = (facts, server.Now + _delay);
        if (_delay < DelayMax) _delay *= 2;
        return null;
    }

    private abstract record Step(Task? Work);

    private sealed record Listing(Task<TargetListing> Result) : Step(Result);

    private sealed record Downloading(Task<PreparedRestore> Result, BackupCatalogue From, TimeSpan WatchEnds)
        : Step(Result);

    private sealed record Confirming(Task<TargetListing> Result, Downloading Download) : Step(Result)
    {
        // Compare the objects' names instead of their times, because a clock may have been wrong.
        public bool IsUnchanged => Result.Result.Catalogue.Head is { } head
            && !head.Objects.Except(Download.From.Head!.Objects).Any();
    }

    private sealed record Adopted() : Step(Work: null);
}
