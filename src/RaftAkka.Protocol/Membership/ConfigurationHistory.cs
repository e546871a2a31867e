namespace RaftAkka.Protocol.Membership;

/// <summary>
/// The configurations in a log. The latest one is in effect, committed or not (§6). When its entry is
/// replaced, the previous one is in effect again. The first one, the base, comes from a snapshot or the
/// settings.
/// </summary>
internal sealed class ConfigurationHistory
{
    // Sorted by index. The first one is the base, which is never replaced.
    private readonly List<(LogIndex Index, Configuration Configuration)> _known = [];

    /// <summary>Creates a history with its base.</summary>
    /// <param name="index">The index of its entry; 0 for the initial configuration of a new cluster.</param>
    /// <param name="configuration">The configuration.</param>
    public ConfigurationHistory(LogIndex index, Configuration configuration) => _known.Add((index, configuration));

    /// <summary>The current configuration.</summary>
    public Configuration Latest => _known[^1].Configuration;

    /// <summary>The index of its entry.</summary>
    public LogIndex LatestIndex => _known[^1].Index;

    /// <summary>The number of configurations, including the base.</summary>
    internal int Count => _known.Count;

    /// <summary>
    /// The current configuration, followed by those that would be in effect again if later entries were
    /// replaced.
    /// </summary>
    public IEnumerable<Configuration> LatestFirst => _known.AsEnumerable().Reverse().Select(known => known.Configuration);

    /// <summary>The founding id that no later leader can change; none if it is not known yet.</summary>
    /// <param name="committed">The commit index.</param>
    /// <param name="isDurable">
    /// Whether the whole log is on disk. If so, its first configuration counts even if uncommitted, because
    /// any other first leader would need this server's vote. Until then, a power failure can still lose it.
    /// </param>
    internal FoundingId FoundingAt(LogIndex committed, bool isDurable)
    {
        var first = isDurable ? _known.Find(known => known.Index > LogIndex.Zero).Index : LogIndex.Zero;
        return At(LogIndex.Max(committed, first)).Configuration.Founding;
    }

    /// <summary>Call when an entry with a configuration was appended.</summary>
    public void OnAppended(LogIndex index, Configuration configuration)
    {
        Invariant.Holds(index > LatestIndex, "configurations are appended in the order of the log");
        _known.Add((index, configuration));
    }

    /// <summary>Call when the log was truncated before an entry.</summary>
    /// <returns>Whether the current configuration has changed.</returns>
    public bool OnTruncated(LogIndex from)
    {
        var count = _known.Count;
        while (_known.Count > 1 && LatestIndex >= from) _known.RemoveAt(_known.Count - 1);
        return _known.Count < count;
    }

    /// <summary>The configuration at an entry, for a snapshot up to this entry.</summary>
    public (LogIndex Index, Configuration Configuration) At(LogIndex index)
    {
        for (var i = _known.Count - 1; i > 0; i--)
            if (_known[i].Index <= index) return _known[i];
        return _known[0];
    }

    /// <summary>Whether a server may campaign.</summary>
    /// <param name="server">The server.</param>
    /// <param name="committed">The commit index.</param>
    public CampaignRight RightOf(ServerId server, LogIndex committed)
    {
        for (var i = _known.Count - 1; i >= 0; i--)
        {
            var (index, configuration) = _known[i];

            // Ignore the initial configuration: a joined server's settings list it as a voter, although the
            // cluster never made it one. A real voter loses its vote through a joint configuration, which is
            // in the log.
            if (index == LogIndex.Zero && _known.Count > 1) break;
            if (configuration.IsVoter(server))
                return configuration.HasSameVoters(Latest) ? CampaignRight.Full : CampaignRight.LastResort;
            if (index <= committed || !configuration.HasSameVoters(Latest)) break;
        }

        return CampaignRight.None;
    }

    /// <summary>Discards the configurations that are no longer needed after an entry was committed.</summary>
    public void ForgetBefore(LogIndex index)
    {
        while (_known.Count > 1 && _known[1].Index <= index) _known.RemoveAt(0);
    }

    /// <summary>Call when a snapshot has replaced the log up to its last entry.</summary>
    /// <returns>Whether the current configuration has changed.</returns>
    public bool Restart(LogIndex last, LogIndex index, Configuration configuration)
    {
        var before = Latest;
        _known.RemoveAll(known => known.Index <= last);
        _known.Insert(0, (index, configuration));
        return !Latest.IsSameAs(before);
    }
}

/// <summary>Whether a server may campaign.</summary>
internal enum CampaignRight
{
    /// <summary>The server must not campaign, because it is not a voter.</summary>
    None = 0,

    /// <summary>
    /// The server has lost its vote through a change that may not be committed, and it may be the only server
    /// that can commit the change: the new voters may lack the entry, and refuse to vote for a server that
    /// only the entry makes a voter (dissertation §4.2.2, figure 4.6). So the server campaigns when no other
    /// one does.
    /// </summary>
    LastResort = 1,

    /// <summary>The server is a voter.</summary>
    Full = 2,
}
