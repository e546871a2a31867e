namespace RaftAkka.Wire;

/// <summary>The bytes of all connections with one peer, before encryption. Thread-safe.</summary>
internal sealed class PeerTraffic
{
    private long _sent;
    private long _received;

    public long Sent => Interlocked.Read(ref _sent);

    public long Received => Interlocked.Read(ref _received);

    public void OnSent(int bytes) => Interlocked.Add(ref _sent, bytes);

    public void OnReceived(int bytes) => Interlocked.Add(ref _received, bytes);
}
