using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Access;

namespace RaftAkka.Tls;

/// <summary>
/// A caller at Akka.Remote's port can do everything that the application can. So that port refuses a
/// certificate whose rights Raft's port limits, because the caller could bypass those limits. Thread-safe.
/// </summary>
/// <param name="ofRaft">The settings of Raft's port, with certificates and rules.</param>
/// <param name="ofPort">The rules in the section of Akka.Remote's port.</param>
/// <param name="clock">The clock for reloads.</param>
internal sealed class RemotingAdmission(TlsSettings ofRaft, AccessRules ofPort, ITimeProvider clock)
{
    // These stores log nothing, because Raft's transport already logs what happens to the same files.
    private readonly TlsCredentialStore[] _stores =
    [
        .. new[] { ofRaft, ofRaft.ForClients() }.Distinct()
            .Select(settings => new TlsCredentialStore(settings, NoLogger.Instance, clock)),
    ];

    /// <summary>Why a caller is refused; null if it is admitted.</summary>
    /// <param name="path">Its certificate and CAs.</param>
    public string? RefusalOf(IReadOnlyList<X509Certificate2> path)
    {
        // Raft's rules say nothing about the certificates of another CA.
        var grant = ofRaft.Access.GrantOf(path[0]);
        if (grant.HasAllData || ofPort.GrantOf(path[0]).Has(Roles.Peer)
            || grant.Includes(ofRaft.Access.GrantOf(_stores[0].Current.Own.TargetCertificate))
            || !_stores.Any(store => store.Current.Authorities.Anchor(path)))
            return null;

        return $"Raft's port limits its certificate {grant.Certificate}, and Akka.Remote's port would let it "
            + "do all that the application can. If it is an instance of yours, give it the role peer in "
            + "raft.tls.access at the top level of the application's HOCON";
    }
}
