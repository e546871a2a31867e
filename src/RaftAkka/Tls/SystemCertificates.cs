using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>The certificates of an actor system's transports; none without TLS. Thread-safe.</summary>
internal sealed class SystemCertificates(ITimeProvider clock)
{
    private readonly ConcurrentQueue<(TlsCredentialStore Store, bool IsForClients)> _stores = [];

    /// <summary>The earliest end of all certificates; null without TLS.</summary>
    public DateTimeOffset? FirstEnd => _stores.Min(one => (DateTimeOffset?)one.Store.Current.Review.FirstEnd);

    /// <summary>Why new connections fail; null if the certificates work.</summary>
    public string? Fault => _stores.Select(one => one.Store.Fault).FirstOrDefault(fault => fault is not null);

    /// <summary>A warning for each certificate that is not valid, or expires soon.</summary>
    public IEnumerable<string> ExpiryWarnings =>
        _stores.SelectMany(one => one.Store.Current.Review.ExpiryWarningsAt(clock.Now)).Distinct();

    /// <summary>Loads the files of a transport.</summary>
    /// <exception cref="TlsFileException">A file is invalid; the message names it.</exception>
    public TlsCredentialStore Load(TlsSettings settings, bool isForClients, ILoggingAdapter log)
    {
        var store = new TlsCredentialStore(settings, log, clock);
        if (isForClients) store.UseFor(CertificateUse.AddressForClients);
        _stores.Enqueue((store, isForClients));
        return store;
    }

    /// <summary>Call when a server starts in the actor system, and when its members change.</summary>
    public void OnMembers(RaftNodeSettings server, int members)
    {
        foreach (var (store, isForClients) in _stores)
            if (!isForClients) store.UseFor(CertificateUse.OfServer(server, members));
    }
}
