using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Tls;

/// <summary>The certificates of an actor system's transports; none without TLS. Thread-safe.</summary>
internal sealed class SystemCertificates(ITimeProvider clock)
{
    private readonly ConcurrentQueue<(TlsCredentialStore Store, bool IsForClients)> _stores = [];

    /// <summary>The earliest end of all certificates; null without TLS.</summary>
    public DateTimeOffset? FirstEnd => _stores.Min(one => (DateTimeOffset?)one.Store.Current.Review.FirstEnd);

    /// <summary>Why new connections fail; null if the certificates work.</summary>
    public string? Fault => _stores.Select(one => one.Store.Fault).FirstOrDefault(fault => fault is not null);

    /// <summary>
    /// The fault, refused files, and each certificate that is not valid, or expires soon. Even a fault only
    /// degrades an application: open connections still work, and the certificates of all servers often end
    /// together.
    /// </summary>
    public IEnumerable<Problem> Problems => _stores
        .SelectMany(one => one.Store.Current.Review.ProblemsAt(clock.Now))
        .Union(_stores.Select(one => one.Store.Refusal).Prepend(Fault).OfType<string>()
            .Select(ProblemCode.Certificate.Degraded));

    /// <summary>The certificate that the system shows to servers; null without TLS.</summary>
    public X509Certificate2? Own => Current?.Own.TargetCertificate;

    private TlsCredentialStore? Store => _stores.FirstOrDefault(one => !one.IsForClients).Store;

    private TlsCredentials? Current => Store?.Current;

    /// <summary>
    /// Whether a client's handshake with this system would succeed, also if neither has TLS.
    /// </summary>
    /// <param name="client">The certificates of the client's system.</param>
    /// <param name="host">The host that the client would dial.</param>
    public bool WouldAccept(SystemCertificates client, string host) => (Current, client.Current) switch
    {
        (null, null) => true,
        ({ } own, { } other) =>
            (!client.Store!.ChecksHost || CertificateHosts.Include(own.Own.TargetCertificate, host))
            && own.Trusts(other, isServer: false, clock.Now) && other.Trusts(own, isServer: true, clock.Now),
        _ => false,
    };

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
