using RaftAkka.Log;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Reserves the disk id that an <see cref="Applicant"/> sends with its join request. Each admission uses up a
/// generation of the server's id, so the disk id is reserved only if the directory can take a new log. The
/// directory keeps the disk id until that log is open. So after a crash in between, the server recognizes its
/// admission, and does not need a second one.
/// </summary>
internal sealed class DiskReservation(ServerContext server)
{
    private TimeSpan _nextAttempt;
    private bool _keepsEarlier = true;

    /// <summary>The id of the next log; null until it is reserved.</summary>
    public DiskId? Disk { get; private set; }

    /// <summary>Why the last attempt has failed; null if it has not.</summary>
    public string? Problem { get; private set; }

    // A disk id that is new with each start of the server. The bit operations keep it distinct from the
    // special values, and from the id of a log that this start has created.
    private DiskId Proposal => new((server.Parts.Start.Incarnation ^ 4) | 2);

    public void ReserveIfDue()
    {
        if (server.Now < _nextAttempt) return;

        _nextAttempt = TimeSpan.MaxValue;   // Until the log has answered.
        server.Parts.Log.Tell(new ReserveDisk(Proposal, _keepsEarlier), server.Self);
    }

    public void OnReserved(DiskReserved reserved)
    {
        Disk = reserved.Disk;
        Problem = null;
    }

    public void OnNotReserved(DiskNotReserved failed)
    {
        Problem = failed.Problem;
        _nextAttempt = server.Now + server.Settings.ElectionTimeoutMax;
    }

    /// <summary>Whether the server may start an empty log as this member.</summary>
    /// <param name="seat">The committed member at the server's address.</param>
    public bool TryClaim(Member seat)
    {
        if (Disk is not { } reserved) return false;

        var claim = ReservationRule.Decide(reserved, isOfThisStart: reserved == Proposal, seat);
        if (claim != Claim.Spent) return claim == Claim.Granted;

        Disk = null;
        _keepsEarlier = false;
        _nextAttempt = TimeSpan.Zero;
        return false;
    }
}
