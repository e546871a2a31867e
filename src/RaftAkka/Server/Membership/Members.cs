using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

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
    private readonly AddressChoice _addresses;
    private LogIndex? _logged;   // The last configuration that has a log line.

    /// <param name="server">The server.</param>
    /// <param name="trusted">The servers whose messages are accepted, which are updated with the members.</param>
    public Members(ServerContext server, TrustedPeers trusted)
    {
        (_server, _trusted) = (server, trusted);
        _addresses = new AddressChoice(server);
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

    /// <summary>This server's committed removal, for the operator; null if there is none.</summary>
    public string? Removal { get; private set; }

    /// <summary>
    /// Whether the cluster is new, and its first leader has not yet written the members to the log.
    /// </summary>
    public bool AwaitsBootstrap => Index == LogIndex.Zero && _server.State.Disk != DiskId.Unknown;

    /// <summary>The configuration in the log at an entry; null if the log has none up to there.</summary>
    // The members in the settings are not agreed upon, so they cannot contradict a later configuration.
    public Configuration? At(LogIndex index) =>
        _history.At(index) is var (at, configuration) && at > LogIndex.Zero ? configuration : null;

    /// <summary>
    /// Whether a server's removal is committed. A restart forgets the commit index, but servers and voters
    /// only change after the configuration before is committed. A disk is recorded without waiting for that.
    /// </summary>
    public bool IsRemovalCommitted(ServerId id) =>
        Committed?.Removed.Contains(id) == true
        || _history.LatestFirst.Any(earlier => earlier.Removed.Contains(id)
            && !(earlier.HasSameVoters(Current) && earlier.Servers.Length == Current.Servers.Length));

    /// <summary>Whether the members allow this server to campaign.</summary>
    public CampaignRight CampaignRight =>
        _server.Rules.CampaignRight(_history, _server.Id, _server.State.CommitIndex);

    /// <inheritdoc cref="AddressChoice.Problem"/>
    public string? AddressProblem => Index == LogIndex.Zero ? null : _addresses.Problem(Current);

    /// <summary>Whether the server may be a copy, as <see cref="AddressChoice"/> explains.</summary>
    public bool IsDisplaced => _addresses.IsDisplaced;

    /// <summary>The members at the addresses that others may be told; null if one of them has none.</summary>
    public Configuration? ForOthers => PrecedesJoining ? null : _addresses.Readdress(Current);

    /// <summary>
    /// The changes that bring the log's addresses up to date. A member that writes from its address in the log
    /// has not moved, whatever the settings say.
    /// </summary>
    public IEnumerable<MemberChange> Moves =>
        from member in Current.Members
        let address = _addresses.AddressOf(member)
        where address is not null && address != member.Address && !_trusted.HeardAt(member.Id, member.Address)
        select new MemberChange.SetAddress(member.Id, address);

    // A new server replays members from before it joined. In a recovered copy, those are the original's.
    private bool PrecedesJoining =>
        Index > LogIndex.Zero && Current.Find(_server.Id) is null && !Current.Removed.Contains(_server.Id);

    private bool IsLeaderAtItsAddress => _server.View.Current.Leader is { } leader
        && Current.Find(leader) is { } member && _trusted.HeardAt(leader, member.Address);

    /// <summary>The member at an address; null if there is none.</summary>
    public Member? FindAt(string address) =>
        Current.Members.FirstOrDefault(member => _addresses.AddressOf(member) == Addresses.Canonical(address));

    /// <summary>Call with each message that a member has sent to this server's address.</summary>
    public void OnHeard(ServerId sender, IActorRef from)
    {
        if (_addresses.TryConfirm(sender, from)) PublishCurrent();
    }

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
        if (TakeFrom(snapshot)) OnChanged();
        else _trusted.Follow(_history);   // The earlier configurations are gone.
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

        if (Removal is not null || !Current.Removed.Contains(_server.Id)) return;

        if (SuccessorIn(_server.View.Current) is { } successor)
        {
            Removal = ServerProblems.IsSucceeded(successor);
            _server.Events.Warn(LogId.Removed, Removal);
        }
        else
        {
            Removal = ServerProblems.Removed;
            _server.Events.Removed(Current);
        }
    }

    /// <summary>
    /// A later generation of this server at its address; null if there is none. The cluster then still counts
    /// on this machine, although its id is removed.
    /// </summary>
    public ServerId? SuccessorIn(ClusterView? view) => view?.Members.FirstOrDefault(
        member => Generations.IsLater(member.Server, _server.Id)
            && _server.Settings.OwnAddress is { } own && member.Address == Addresses.Canonical(own))?.Server;

    /// <summary>Decodes the configuration in an entry.</summary>
    public static Configuration Decode(LogIndex index, ReadOnlySpan<byte> bytes) =>
        ConfigurationCodec.TryDecode(bytes, out var configuration)
            ? configuration
            : throw new InvariantBrokenException($"entry {index} does not contain a valid configuration, although "
                + "every leader checks this");

    // A server that joins a cluster only knows addresses. It becomes a member through the leader's log.
    private static Configuration Bootstrap(RaftNodeSettings settings) =>
        settings.Joins ? Configuration.Empty : ListedIn(settings);

    /// <summary>The founders that the settings name; none if the servers find each other.</summary>
    public static Configuration ListedIn(RaftNodeSettings settings) =>
        settings.Servers.Count > 0 || settings.Server != settings.Server.WithoutGeneration()
        ? Configuration.Empty
        : Configuration.Of(settings.Members.Select(member => new Member(member.Server, member.Address, Priority: member.Priority)));

    // A snapshot from a cluster without membership changes contains no members. They are in the settings.
    // Returns whether the current configuration has changed.
    private bool TakeFrom(StoredSnapshot snapshot)
    {
        var last = snapshot.Last.Index;
        var (index, configuration) = snapshot.Head.Configuration.IsEmpty
            ? _history.At(LogIndex.Zero)
            : (last, Decode(last, snapshot.Head.Configuration.Span));
        return _history.Restart(last, index, configuration);
    }

    private void OnChanged()
    {
        Others = [.. Current.Servers.Select(server => server.Id).Where(id => id != _server.Id)];
        if (Index > LogIndex.Zero) _addresses.OnChanged(Current, IsLeaderAtItsAddress);
        _trusted.Follow(_history);
        PublishCurrent();
    }

    private void PublishCurrent()
    {
        if (!PrecedesJoining) Publish(Current, Index);
    }

    private void PublishFounding(bool isDurable)
    {
        if (_server.View.Founding == FoundingId.None && Current.Founding != FoundingId.None)
            _server.View.PublishFounding(_history.FoundingAt(_server.State.CommitIndex, isDurable));
    }

    /// <summary>Tells clients the members. As long as there are none, they get those in the settings.</summary>
    public void Publish(Configuration configuration, LogIndex index)
    {
        MemberAddress[] members =
        [
            .. from server in configuration.Servers
               let address = _addresses.AddressOf(server)
               where address is not null
               select new MemberAddress(server.Id, address) { Role = server.Role },
        ];
        RosterEntry[] withheld =
        [
            .. from server in configuration.Servers
               where _addresses.AddressOf(server) is null
               select new RosterEntry(server.Id, server.Role),
        ];
        var view = _server.View.Current;
        var isSame = members.SequenceEqual(view.Members.OrderBy(member => member.Server)) && withheld.SequenceEqual(view.Withheld);
        if (members.Length == 0 || isSame) return;

        // Clients keep the list with the highest index, and a part of the addresses must not displace a whole one.
        _server.View.PublishMembers(members, withheld, withheld.Length == 0 ? index : LogIndex.Zero);
    }
}
