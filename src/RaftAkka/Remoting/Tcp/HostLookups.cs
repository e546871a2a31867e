using System.Net;
using Akka.Actor;
using RaftAkka.Inbound;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// Looks up the host names in the handshakes of servers, to see whether their connections come from there. Strangers can choose
/// the names, and each lookup occupies a thread, so few run at a time, and at most half of them for one host. Thread-safe.
/// </summary>
/// <param name="resolve">Returns the IP addresses of a host name.</param>
internal sealed class HostLookups(Func<string, Task<IPAddress[]>> resolve)
{
    /// <summary>The maximum number of lookups at a time.</summary>
    public const int RunningMax = 16;

    private readonly HostPlaces _places = new(RunningMax, RunningMax / 2);

    /// <summary>Why a connection is not the one of the server in its handshake; null if it is.</summary>
    /// <param name="origin">The server's address in the handshake, with a host name.</param>
    /// <param name="host">The host that the connection comes from, as in <see cref="CallerHost.Of"/>.</param>
    public async Task<string?> RefusalOfAsync(Address origin, IPAddress host)
    {
        if (!_places.TryTake(host)) return $"claims to be the server at {origin}, while too many host names are being looked up";

        try
        {
            var found = await resolve(origin.Host).ConfigureAwait(false);

            // On one machine, names can stand for other loopback addresses than connections come from.
            return found.Any(address => CallerHost.Of(address).Equals(host)
                || (IPAddress.IsLoopback(address) && IPAddress.IsLoopback(host)))
                    ? null
                    : InboundRules.FromElsewhere(origin, host, found);
        }
        catch (Exception e)
        {
            return $"claims to be the server at {origin}, but that host name does not resolve here: {e.Message.TrimEnd('.')}";
        }
        finally
        {
            _places.Release(host);
        }
    }
}
