using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Startup;

/// <summary>Lists the backup target for a server without a cluster, and keeps the last answer.</summary>
internal sealed class TargetListings(ServerContext server, IRestoreSource source)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    // How long an empty listing stays valid. A target that has stopped answering may have received backups
    // since.
    private static readonly TimeSpan EmptyFor = 3 * Pause;

    private Task<TargetListing>? _running;
    private TimeSpan _endedAt = TimeSpan.MinValue;

    /// <summary>The last answer; null before the first.</summary>
    public TargetListing? Last { get; private set; }

    /// <summary>Why the last listing has failed; null if it has not.</summary>
    public string? Failure { get; private set; }

    public TargetState State =>
        Last?.Catalogue.Head is not null ? TargetState.HasBackups
        : Last is not null && Failure is null && server.Now < _endedAt + EmptyFor ? TargetState.Empty
        : TargetState.Unknown;

    /// <summary>Call regularly while the answer matters.</summary>
    /// <returns>Whether the target has just answered.</returns>
    public bool Advance()
    {
        if (_running is null && server.Now >= _endedAt + Pause) _running = source.ListAsync();
        if (_running is not { IsCompleted: true } listing) return false;

        (_running, _endedAt) = (null, server.Now);
        Failure = listing.Exception?.InnerException!.Message;
        if (Failure is null) Last = listing.Result;
        return Failure is null;
    }
}
