using System.Net;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>A number of places for all hosts, of which one host can take only some. Thread-safe.</summary>
/// <param name="max">The number of places.</param>
/// <param name="perHostMax">The maximum for one host, as in <see cref="CallerHost.Of"/>.</param>
internal sealed class HostPlaces(int max, int perHostMax)
{
    private readonly Lock _gate = new();
    private readonly List<IPAddress> _taken = [];

    /// <summary>Takes a place; false if there is none for this host.</summary>
    public bool TryTake(IPAddress host)
    {
        lock (_gate)
        {
            if (_taken.Count >= max || _taken.Count(other => other.Equals(host)) >= perHostMax) return false;

            _taken.Add(host);
            return true;
        }
    }

    /// <summary>Returns a place.</summary>
    public void Release(IPAddress host)
    {
        lock (_gate) _taken.Remove(host);
    }
}
