using Akka.Remote;
using RaftAkka.Wire;

namespace RaftAkka.Client.Connections;

/// <summary>The last error. Calls that end without a result contain it, so that their callers can find the cause.</summary>
internal sealed class LastError(ClientContext context, KnownServers servers)
{
    private string? _error;
    private string? _silentAddress;   // It accepted a connection, but no server answered there.
    private AliasFound? _alias;

    /// <summary>Whether TLS has failed at all addresses, so that the servers are up.</summary>
    public bool IsOfTls => context.Map.Addresses.All(address => context.Failures.At(address) is { IsOfTls: true });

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

    // A connection alone proves little: an actor system accepts messages for any other one on its port, and drops them.
    public void OnAssociated(AssociatedEvent connected)
    {
        if (context.Failures.NeedsEvents) context.Failures.Clear(connected.RemoteAddress);
        if (connected.IsInbound || !servers.IsEmpty) return;

        var remote = connected.RemoteAddress;
        var address = $"{remote.Host}:{remote.Port}";
        if (context.Map.AllAddresses.Contains(address, StringComparer.Ordinal)) _silentAddress = address;
    }

    public override string ToString()
    {
        var dialed = context.Map.AllAddresses.Union(_alias is null ? [] : [_alias.Server], StringComparer.Ordinal);
        var (error, failures) = (Describe(), context.Failures.Describe(dialed));
        return error is not null && failures is not null
            ? $"{error}; {failures}"
            : error ?? failures ?? "no server has answered yet";
    }

    private string? Describe()
    {
        if (_error is not null) return _error;
        if (_alias is not null && servers.IsEmpty)
            return $"{_alias.Alias} leads to a server with the address {_alias.Server}, but no server of group "
                + $"'{context.Settings.Group}' has answered there; clients have to reach that address";
        if (_silentAddress is null || !servers.IsEmpty || context.Failures.At(_silentAddress) is not null)
            return null;

        return $"{_silentAddress} accepts connections, but no server of group '{context.Settings.Group}' in an actor system named "
            + $"'{context.Settings.ServerSystem}' answers there; check the name of the servers' actor system (ServerSystem, "
            + "raft.client.server-system) and the group";
    }
}
