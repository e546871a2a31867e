using Akka.Remote;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client.Connections;

/// <summary>The last error. Calls that end without a result contain it, so that their callers can find the cause.</summary>
internal sealed class LastError(ClientContext context, KnownServers servers)
{
    private string? _error;
    private AliasFound? _alias;

    /// <summary>Whether TLS has failed at all addresses, so that the servers are up.</summary>
    public bool IsOfTls => context.Map.Addresses.All(address => context.Failures.At(address) is { IsOfTls: true });

    /// <summary>The leader that a follower has named, until it accepts the client.</summary>
    public ServerId? AwaitedLeader { get; set; }

    public static string LeaderIsSilent(ServerId leader) => $"{leader} is said to lead, but cannot be reached from here";

    // A connection alone proves little: an actor system accepts messages for any other one on its port, and drops them.
    public static string NoServerAt(string address, RaftClientSettings settings) =>
        $"{address} accepts connections, but no server of group '{settings.Group}' in an actor system named "
        + $"'{settings.ServerSystem}' answers there; unless it is starting, check the name of the servers' actor system (ServerSystem, "
        + "raft.client.server-system) and the group";

    public void Set(string error) => _error = error;

    public void OnAlias(AliasFound found)
    {
        if (context.Map.AllAddresses.Contains(found.Alias, StringComparer.Ordinal)) _alias = found;
    }

    public void OnAssociationError(AssociationErrorEvent failed)
    {
        if (failed.IsInbound || !context.Failures.NeedsEvents) return;

        var reason = failed.Cause.GetBaseException().Message.TrimEnd('.');
        context.Failures.Record(failed.RemoteAddress, new DialFailure(reason, IsOfTls: false));
    }

    public void OnAssociated(AssociatedEvent connected)
    {
        if (context.Failures.NeedsEvents) context.Failures.Clear(connected.RemoteAddress);
    }

    public override string ToString()
    {
        var dialed = context.Map.AllAddresses.Union(_alias is null ? [] : [_alias.Server], StringComparer.Ordinal);
        var (error, failures) = (Describe(), context.Failures.Describe(dialed));
        return error is not null && failures is not null
            ? $"{error}; {failures}"
            : error ?? failures ?? (servers.IsEmpty ? "no server has answered yet" : "none");
    }

    private string? Describe()
    {
        if (AwaitedLeader is { } leader) return LeaderIsSilent(leader) + (_error is null ? "" : $"; {_error}");
        if (_error is not null) return _error;
        if (_alias is not null && servers.IsEmpty)
            return $"{_alias.Alias} leads to a server with the address {_alias.Server}, but no server of group "
                + $"'{context.Settings.Group}' has answered there; clients have to reach that address";
        return servers.IsEmpty && context.Map.AllAddresses.FirstOrDefault(context.Failures.HasAccepted) is { } address
            ? NoServerAt(address, context.Settings)
            : null;
    }
}
