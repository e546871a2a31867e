using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Membership;

/// <summary>
/// The members according to this server's log: the latest configuration, committed or not, and the previous
/// one in case the latest entry is replaced (§6).
/// </summary>
internal sealed class Members
{
    private readonly ServerContext _server;
    private readonly TrustedPeers _trusted;
    private readonly ConfigurationHistory _history;
    private LogIndex? _logged;   // The last configuration that has a log line.

    /// <param name="server">The server.</param>
    /// <param name="trusted">The servers whose messages are accepted, which are updated with the members.</param>
    public Members(ServerContext server, TrustedPeers trusted)
    {
        (_server, _trusted) = (server, trusted);
        _history = new ConfigurationHistory(LogIndex.Zero, Bootstrap(server.Settings));
    }

    /// <summary>The current configuration.</summary>
    public Configuration Current => _history.Latest;

    /// <summary>The index of its entry; 0 if it comes from the settings.</summary>
    public LogIndex Index => _history.LatestIndex;

    /// <summary>The same, but 0 if the members were lost with a snapshot, so that any others are news.</summary>
    public LogIndex KnownIndex => Current.IsEmpty ? LogIndex.Zero : Index;

    public bool IsCommitted => Index <= _server.State.CommitIndex;

    /// <summary>The last committed configuration in the log; null if it has none.</summary>
    public Configuration? Committed => At(_server.State.CommitIndex);

    /// <summary>The other servers of the current configuration. Each change creates a new array.</summary>
    public ServerId[] Others { get; private set; } = [];

    /// <summary>The servers that a candidate asks for votes.</summary>
    public IEnumerable<ServerId> OtherVoters => Others.Where(Current.IsVoter);

    /// <summary>Whether this server's removal is committed.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>
    /// Whether the cluster is new, and its first leader has not yet written the members to the log.
    /// </summary>
    public bool AwaitsBootstrap => Index == LogIndex.Zero && _server.State.Disk != DiskId.Unknown;

    /// <summary>The configuration in the log at an entry; null if the log has none up to there.</summary>
    // The members in the settings are not agreed upon, so they cannot contradict a later configuration.
    public Configuration? At(LogIndex index) =>
        _history.At(index) is var (at, configuration) && at > LogIndex.Zero ? configuration : null;

    /// <summary>Whether the members allow this server to campaign.</summary>
    public CampaignRight CampaignRight =>
        _server.Rules.CampaignRight(_history, _server.Id, _server.State.CommitIndex);

    /// <summary>
    /// A member whose address differs between settings and log; null if there is none, or if the settings
    /// take precedence.
    /// </summary>
    public string? AddressProblem
    {
        get
        {
            if (_server.Settings.PrefersMembersAddresses || Index == LogIndex.Zero) return null;

            var moved = _server.Settings.Members
                .Select(member => (Settings: member, Log: Current.Find(member.Server)))
                .Where(both => both.Log is not null && both.Log.Address != both.Settings.Address)
                .Select(both => $"{both.Settings.Server} is at {both.Settings.Address} in its settings, and at "
                    + $"{both.Log!.Address} in the cluster's log").ToArray();
            return moved.Length == 0
                ? null
                : $"{string.Join("; ", moved)}. This server uses the log's address. If a server has moved, run "
                    + "'raftakka member update ID HOST:PORT'. If all servers have moved together, set "
                    + "raft.member-addresses = file. If the settings are outdated, correct them";
        }
    }

    /// <summary>The member at an address; null if there is none.</summary>
    public Member? FindAt(string address) =>
        Current.Members.FirstOrDefault(member => AddressOf(member) == Addresses.Canonical(address));

    /// <summary>Sets the founders of a cluster that has no log yet, in place of those in the settings.</summary>
    public void Assume(Configuration founders)
    {
        if (_history.Restart(LogIndex.Zero, LogIndex.Zero, founders)) OnChanged();
    }

    public void Recover(LogOpened opened, StoredSnapshot? snapshot)
    {
        foreach (var (index, bytes) in opened.Configurations) _history.OnAppended(index, Decode(index, bytes.Span));
        if (snapshot is not null) TakeFrom(snapshot);
        PublishFounding(isDurable: true);
        OnChanged();
    }

    /// <summary>
    /// Call when entries were appended, possibly replacing others. A configuration among them takes effect
    /// immediately.
    /// </summary>
    public void OnAppended(LogSlice entries)
    {
        var changes = _history.OnTruncated(entries.First.Index);
        foreach (var entry in entries)
        {
            if (entry.Kind != EntryKind.Configuration) continue;
            _history.OnAppended(entry.Index, Decode(entry.Index, entry.Payload.Span));
            changes = true;
        }

        if (changes) OnChanged();
    }

    /// <summary>Call when the log was truncated before an entry.</summary>
    public void OnTruncated(LogIndex from)
    {
        if (_history.OnTruncated(from)) OnChanged();
    }

    /// <summary>Call when a snapshot has replaced the log up to its last entry.</summary>
    public void ResumeFrom(StoredSnapshot snapshot)
    {
        TakeFrom(snapshot);
        OnCommitted();
    }

    /// <summary>Call when the commit index has advanced.</summary>
    public void OnCommitted()
    {
        PublishFounding(isDurable: false);
        if (!IsCommitted) return;

        if (_history.Count > 1)
        {
            _history.ForgetBefore(_server.State.CommitIndex);
            _trusted.Follow(_history);
        }

        if (Index > LogIndex.Zero && !Current.IsJoint && _logged != Index)
        {
            _logged = Index;
            _server.Events.MembersCommitted(Current);
        }

        if (IsRemoved || !Current.Removed.Contains(_server.Id)) return;

        IsRemoved = true;
        _server.Events.Removed(Current);
    }

    /// <summary>Decodes the configuration in an entry.</summary>
    public static Configuration Decode(LogIndex index, ReadOnlySpan<byte> bytes) =>
        ConfigurationCodec.TryDecode(bytes, out var configuration)
            ? configuration
            : throw new InvariantBrokenException($"entry {index} does not contain a valid configuration, although "
                + "every leader checks this");

    // A server that joins a cluster only knows addresses. It becomes a member through the leader's log.
    private static Configuration Bootstrap(RaftNodeSettings settings) =>
        settings.Joins || settings.Servers.Count > 0 || settings.Server != settings.Server.WithoutGeneration()
        ? Configuration.Empty
        : Configuration.Of(settings.Members.Select(member => new Member(member.Server, member.Address, Priority: member.Priority)));

    // A snapshot from a cluster without membership changes contains no members. They are in the settings.
    private void TakeFrom(StoredSnapshot snapshot)
    {
        var last = snapshot.Last.Index;
        var (index, configuration) = snapshot.Head.Configuration.IsEmpty
            ? _history.At(LogIndex.Zero)
            : (last, Decode(last, snapshot.Head.Configuration.Span));
        if (_history.Restart(last, index, configuration)) OnChanged();
        else _trusted.Follow(_history);   // The earlier configurations are gone.
    }

    private void OnChanged()
    {
        Others = [.. Current.Servers.Select(server => server.Id).Where(id => id != _server.Id)];
        _trusted.Follow(_history);
        Publish(Current, Index);
    }

    private void PublishFounding(bool isDurable)
    {
        if (_server.View.Founding == FoundingId.None && Current.Founding != FoundingId.None)
            _server.View.PublishFounding(_history.FoundingAt(_server.State.CommitIndex, isDurable));
    }

    /// <summary>Tells clients the members. As long as there are none, they get those in the settings.</summary>
    public void Publish(Configuration configuration, LogIndex index)
    {
        MemberAddress[] members = [.. configuration.Servers.Select(
            server => new MemberAddress(server.Id, AddressOf(server)) { Role = server.Role })];
        if (configuration.IsEmpty || members.SequenceEqual(_server.View.Current.Members.OrderBy(member => member.Server))) return;

        _server.View.PublishMembers(members, index);
    }

    private string AddressOf(Member server) => _server.Settings.PrefersMembersAddresses
        ? _server.Settings.Members.FirstOrDefault(member => Generations.AreOfOneServer(member.Server, server.Id))?.Address
            ?? server.Address
        : server.Address;
}
