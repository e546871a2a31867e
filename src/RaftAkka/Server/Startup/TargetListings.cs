using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Startup;

/// <summary>Lists the backup target for a server without a cluster, and keeps the last answer.</summary>
internal sealed class TargetListings(ServerContext server, IRestoreSource source)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private Task<TargetListing>? _running;
    private TimeSpan _next;

    public TargetState State { get; private set; } = TargetState.Unknown;

    /// <summary>Why the last listing has failed; null if it has not.</summary>
    public string? Failure { get; private set; }

    /// <summary>Call regularly while the answer matters.</summary>
    public void Advance()
    {
        if (_running is null && server.Now >= _next) _running = source.ListAsync();
        if (_running is not { IsCompleted: true } listing) return;

        (_running, _next) = (null, server.Now + Pause);
        Failure = listing.Exception?.InnerException!.Message;
        if (Failure is null)
            State = listing.Result.Catalogue.Head is null ? TargetState.Empty : TargetState.HasBackups;
    }
}
