using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>The entries with which a leader begins its term. They commit all earlier entries (§8).</summary>
internal static class FirstEntries
{
    /// <param name="server">The new leader.</param>
    /// <param name="members">Its members.</param>
    /// <param name="founders">The members of a new cluster, with their disks; otherwise null.</param>
    /// <param name="end">A journal's marker, as it was at the server's start.</param>
    public static LogSlice Of(
        ServerContext server, Members members, Configuration? founders, OffsetMarker? end)
    {
        var entries = new List<LogEntry>();
        var (log, last) = (server.State.Log, server.State.Log.Last.Index);

        // First, because any other entry hides the loss from the next leader.
        var isRestored = founders is not null && log.Base.Index > LogIndex.Zero;
        if (isRestored || IsRecovered(server, members)) AddLoss(isRecovered: !isRestored);
        if (isRestored) founders = founders!.AfterLoss(last, server.CalendarTime);
        if (founders is not null) Add(EntryKind.Configuration, ConfigurationCodec.Encode(founders));

        // Always the second entry, also if the first leader has only stored the members.
        if (server.Settings.BeginsAsAfterLoss && last.Value + entries.Count == 1) AddLoss(isRecovered: false);
        if (founders is null) Add(EntryKind.NoOp, []);
        return LogSlice.Of([.. entries]);

        void AddLoss(bool isRecovered)
        {
            if (server.Parts.Features?.Value is not { IsLossAware: true } features) return;

            var now = (server.CalendarTime - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
            var (stateStart, lastLoss) = server.State.Stored;
            var number = server.Parts.Managed?.NumberAfterLoss(now, stateStart, lastLoss);
            var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, number ?? now);

            // A marker from before the log has missed what release 0.2.0 applied.
            if (isRecovered && end?.Index >= log.Base.Index)
                notice = notice with { CommittedOffset = end.Offset };
            else if (isRecovered && features.Journal is not null) server.Events.LacksEnd();
            Add(EntryKind.LeaderCommand, notice.Encode());
        }

        void Add(EntryKind kind, ReadOnlySpan<byte> payload) => entries.Add(LogEntry.Create(
            new EntryId(server.State.Term, server.State.Log.Last.Index + entries.Count + 1), kind, payload));
    }

    // A recovery ends the log with a configuration of one server, in a term of its own. No leader begins
    // its term with a configuration, except the first one of a cluster.
    private static bool IsRecovered(ServerContext server, Members members)
    {
        var (log, last) = (server.State.Log, server.State.Log.Last);
        return members.Others.Length == 0 && members.Index == last.Index
            && last.Index > log.Base.Index && last.Index.Previous > LogIndex.Zero
            && log.IdAt(last.Index.Previous).Term < last.Term;
    }
}
