using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Changes the log, and with it the members: a configuration is in effect as long as its entry is in the log
/// (§6).
/// </summary>
internal sealed class LogWriter(ServerContext server, Members members)
{
    /// <summary>
    /// Appends entries. The first one replaces an existing entry with the same index, and all entries after
    /// that.
    /// </summary>
    /// <returns>The write that makes them durable.</returns>
    public WriteTicket Append(LogSlice entries)
    {
        server.State.Log.Append(entries, LogIndex.Min(server.State.Ledger.Durable, entries.First.Index.Previous));
        members.OnAppended(entries);
        return server.State.Write(entries);
    }

    /// <summary>Compacts the log up to an entry that is in a durable snapshot.</summary>
    public WriteTicket Compact(EntryId @base, KeptMembers? kept)
    {
        var keepsEntries = server.State.Log.Terms.Holds(@base);
        if (!keepsEntries) members.OnTruncated(@base.Index.Next);
        return server.State.Compact(@base, keepsEntries, kept);
    }
}
