using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>The Raft groups at an address, the journal first.</summary>
/// <param name="Clients">One client for each group.</param>
/// <param name="Silence">Why no server has answered, so that the groups are unknown; otherwise null.</param>
internal sealed record FoundGroups(IReadOnlyList<RaftCommands> Clients, string? Silence = null)
{
    /// <summary>Whether the servers may have a group that has no client here.</summary>
    public bool MayLackGroup { get; init; }
}

/// <summary>
/// Finds out whether the servers at an address have a journal alone, or the two groups of an application. A
/// server does not answer for a group that it lacks, so a timeout proves nothing. Instead, this reads the
/// list of groups in a server's status.
/// </summary>
internal sealed class GroupFinder : IAsyncDisposable
{
    public static readonly GroupName Leases = new(JournalDirectory.StoreFolder);

    private readonly ClientTarget _target;
    private readonly Stack<RaftCommands> _clients = new();

    public GroupFinder(ClientTarget target, ToolConsole console)
    {
        _target = target;
        First = RaftCommands.Connect(target, console.Warn);
        _clients.Push(First);
    }

    /// <summary>The client for the group and cluster from the command line, or from its defaults.</summary>
    public RaftCommands First { get; }

    /// <summary>Whether the cluster must have the default name if the operator has given none.</summary>
    public bool RequiresName { get; init; }

    /// <summary>Finds the groups, and the cluster's name unless the operator has given one.</summary>
    /// <param name="timeout">How long to wait for an answer, unless the command line sets a timeout.</param>
    /// <param name="stop">Cancels the search.</param>
    public async Task<FoundGroups> FindAsync(TimeSpan timeout, CancellationToken stop)
    {
        var ask = new Question(_target.Timeout ?? timeout, TakesName(), stop);
        var journal = await AskAsync(First, ask);
        if (_target.Group is not null || First.Settings.Group == Leases)
            return new([journal.Client], journal.Silence) { MayLackGroup = journal.Groups.Count != 1 };

        // The journal has passed the cluster name check. The leases group beside it may have another name.
        if (journal.Groups.Contains(Leases))
            return new([journal.Client, (await BesideAsync(journal, Leases, ask)).Client]);
        if (journal.Groups.Count > 0) return new([journal.Client]);
        if (journal.Silence is not null) return await FindByLeasesAsync(journal, ask);

        // Fail instead of guessing: a command for only the journal could leave a group out, as of a backup.
        throw ToolException.Failed(
            "The servers do not name their groups. If they are starting, try again. Otherwise they run a "
            + $"release before 0.8.0. {OldReleases.Advice}");
    }

    /// <summary>
    /// Returns a client of a journal that has answered. It asks for the cluster's name only after a
    /// rejection, so a journal with the expected name costs no further call, and an outage costs no second
    /// timeout.
    /// </summary>
    public async Task<RaftClient> FindJournalAsync(CancellationToken stop)
    {
        try
        {
            return await CheckedAsync(First.Client);
        }
        catch (QueryFailedException e) when (e.Kind != FailureKind.Unavailable && TakesName())
        {
            var ask = new Question(_target.Timeout ?? First.Settings.Timeout, TakesName: true, stop);
            var named = (await AskAsync(First, ask)).Client;
            if (named == First) throw;
            return await CheckedAsync(named.Client);
        }

        async Task<RaftClient> CheckedAsync(RaftClient client)
        {
            await JournalCheck.RequireJournalAsync(new JournalClient(client), stop);
            return client;
        }
    }

    public async ValueTask DisposeAsync()
    {
        while (_clients.TryPop(out var client)) await client.DisposeAsync();
    }

    private bool TakesName() => !RequiresName && !IsClusterNamed();

    private bool IsClusterNamed()
    {
        var none = new ClusterId($"{Guid.NewGuid():N}");
        return ClientFile.Load(_target with { FallbackCluster = none }).Settings.Cluster != none;
    }

    // Asks the leases group if the journal does not answer: the journal's group may not have the default
    // name, or its server at the seed may have failed.
    private async Task<FoundGroups> FindByLeasesAsync(Answer journal, Question ask)
    {
        var unknown = new FoundGroups([journal.Client], journal.Silence);
        if (!journal.Status.Servers.Any(server => server.HasAccepted)) return unknown;

        var leases = await AskAsync(Open(journal, Leases, journal.Addresses), ask);
        if (leases.Silence is not null) return unknown;

        var name = leases.Groups.Except([Leases]).ToList() is [var only] ? only : First.Settings.Group;
        return new([(await BesideAsync(leases, name, ask)).Client, leases.Client]);
    }

    private async Task<Answer> BesideAsync(Answer known, GroupName group, Question ask)
    {
        try
        {
            // Use all known addresses as seeds: the groups share them, and this group's server at the seed
            // may be down.
            return await AskAsync(Open(known, group, known.Addresses), ask with { TakesName = false });
        }
        catch (QueryFailedException) when (known.AddressesThatAnswered.Length > 0)
        {
            // Retry with only the addresses that answered: another cluster may have taken a gone member's
            // address.
            var own = Open(known, group, known.AddressesThatAnswered);
            return await AskAsync(own, ask with { TakesName = true });
        }
    }

    private RaftCommands Open(Answer known, GroupName group, string[] seeds) =>
        Open(known.Client.Settings with { Group = group, Seeds = seeds });

    private RaftCommands Open(RaftClientSettings settings)
    {
        _clients.Push(First.Beside(settings));
        return _clients.Peek();
    }

    private async Task<Answer> AskAsync(RaftCommands client, Question ask)
    {
        var call = new StatusCall(ask.Timeout) { Until = status => new Answer(client, status).IsEnough };
        try
        {
            return new(client, await client.ObserveAsync(call, ask.Stop));
        }
        catch (QueryFailedException) when (ask.TakesName && call.OtherCluster is { } name)
        {
            var named = Open(client.Settings with { Cluster = name });
            return await AskAsync(named, ask with { TakesName = false });
        }
    }

    private sealed record Question(TimeSpan Timeout, bool TakesName, CancellationToken Stop);

    private sealed record Answer(RaftCommands Client, ClusterStatus Status)
    {
        public List<GroupName> Groups => [.. Reports.SelectMany(report => report.Groups).Distinct()];

        public string[] Addresses => WithOutsiders(Status.Servers);

        public string[] AddressesThatAnswered =>
            WithOutsiders(Status.Servers.Where(server => server.Status is not null));

        // One answer may not be enough: an instance that is starting may have only its journal yet.
        public bool IsEnough => Groups.Contains(Leases) || Status.HasQuorum || Status.Servers.All(
            server => server.IsReachable || !server.IsAsked || server.DialFailure is not null);

        public string? Silence => Reports.Any() ? null
            : string.Join(' ', Status.Servers.Select(server => $"{server.Address}: {server.Problem}"));

        private IEnumerable<ServerStatus> Reports =>
            Status.Servers.Select(server => server.Status).OfType<ServerStatus>().Concat(Status.Outsiders);

        private string[] WithOutsiders(IEnumerable<MemberStatus> members) =>
        [
            .. members.Select(server => server.Address)
                .Union(Status.Outsiders.Select(server => server.Address))
                .Where(address => address.Length > 0),
        ];
    }
}
