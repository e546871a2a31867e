using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Keeps an empty server from founding an empty cluster beside the backups of an earlier one, and restores
/// them if the settings say so. It never keeps the server from joining a cluster, or from electing a server
/// that has a log.
/// </summary>
/// <remarks>
/// Only the server with the first id restores, and only while all others answer as empty. It then has the
/// longest log, wins the first election, and sends its state to the others. So there is one state, whatever
/// each server sees in the target.
/// </remarks>
internal sealed class EarlierBackups(ServerContext server, Survey survey)
{
    private static readonly TimeSpan ListEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RestoreDelayMax = TimeSpan.FromMinutes(10);

    private Task<bool>? _listing;
    private bool? _exist;
    private Task<string>? _restore;
    private string? _failure;
    private TimeSpan _nextAttempt;
    private TimeSpan _restoreDelay = ListEvery;

    /// <summary>Whether this server neither campaigns nor votes for another empty one.</summary>
    public bool ForbidEmptyCluster => Source is not null && IsEmpty && _exist != false;

    /// <summary>Whether only an operator can end that.</summary>
    public bool NeedOperator => Problem is not null && _exist == true && Moment is null;

    /// <summary>Why this server founds no cluster, in sentences; null if the backups are no obstacle.</summary>
    public string? Problem =>
        !ForbidEmptyCluster || IsAnotherRestored ? null
        : _exist is null ? RestoreTexts.AreUnknown(_failure)
        : Moment is null ? RestoreTexts.AreNotRestored(Target)
        : _failure is not null ? RestoreTexts.Failed(_failure)
        : _restore is { IsCompleted: false } ? RestoreTexts.Restores(Target)
        : RestoreTexts.AwaitAllServers(Target);

    private IRestoreSource? Source => server.Parts.Start.Backups;

    private string Target => server.Settings.BackupTarget!;

    private string? Moment => server.Settings.BackupRestore;

    private bool IsEmpty => server.State.Log.Last.Index == LogIndex.Zero && server.Parts.Start.Damage is null;

    private IEnumerable<JoinAnswer?> Answers => (survey.Discovered ?? []).Select(survey.AnswerOf);

    private bool IsAnotherRestored => Answers.Any(answer => answer?.IsRestored == true);

    private bool IsFirstOfEmptyServers => survey.Discovered is not null && !server.Settings.IsSpare
        && Answers.All(answer =>
            answer is not null && (answer.IsSpare || answer.Header.Sender.CompareTo(server.Id) >= 0));

    // No cluster can reach it, so waiting is in vain.
    private bool IsAlone => server.Settings is { Servers: [], Members: [{ Address: var own }] }
        && (own == Addresses.Placeholder || Addresses.IsLoopback(own));

    /// <summary>Call regularly while the server looks for a cluster.</summary>
    /// <param name="knowsCluster">Whether the server has heard of one.</param>
    /// <param name="hasListened">Whether it has run long enough to hear a leader.</param>
    /// <exception cref="InvalidOperationException">A server that is alone cannot start.</exception>
    public void Check(bool knowsCluster, bool hasListened)
    {
        if (!IsEmpty || knowsCluster || IsAnotherRestored) Stop();
        if (!ForbidEmptyCluster) return;

        // The operator may empty the target to begin anew.
        if (_exist is null || (Moment is null && !knowsCluster)) List();
        if (_exist != true || knowsCluster || IsAnotherRestored) return;

        if (Moment is not null && hasListened) Restore();
        if (IsAlone && (Moment is null || _failure is not null)) throw new InvalidOperationException(Problem);
    }

    public void Stop()
    {
        if (_restore is not null) Source!.Discard();
        _restore = null;
    }

    private void List()
    {
        if (_listing is null && server.Now >= _nextAttempt) _listing = Source!.HasBackupsAsync();
        if (_listing is not { IsCompleted: true } listing) return;

        _listing = null;
        _failure = listing.Exception?.InnerException!.Message;
        if (_failure is null) _exist = listing.Result || NamesTime;
        if (_failure is not null || Moment is null) _nextAttempt = server.Now + ListEvery;
    }

    // Only "latest" can be left on from a cluster's first start. With a time, an empty target is a mistake.
    private bool NamesTime => Moment is not null && RestoreTimes.TryParse(Moment, out var time) && time is not null;

    private void Restore()
    {
        if (_restore is null && IsFirstOfEmptyServers && server.Now >= _nextAttempt)
        {
            _failure = null;
            _restore = Source!.PrepareAsync(
                new LogIdentity(server.Settings.Cluster, server.Settings.Group, server.Id));
        }

        if (_restore?.Exception?.InnerException is { } failure)
        {
            Stop();
            (_failure, _nextAttempt) = (failure.Message, server.Now + _restoreDelay);
            if (_restoreDelay < RestoreDelayMax) _restoreDelay *= 2;
        }
        else if (_restore is { IsCompleted: true } && IsFirstOfEmptyServers)
        {
            server.Events.Warn(LogId.RestoredAtStart, _restore.Result);
            Source!.Adopt();
            (_restore, _nextAttempt) = (null, TimeSpan.MaxValue);
            server.Parts.Observer.Tell(new RestartAs(server.Id, NewDisk: null));
        }
    }
}
