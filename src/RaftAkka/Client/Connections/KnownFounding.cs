using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client.Connections;

/// <summary>
/// Keeps a client with the cluster that it first found. A later cluster of the same name has another founding
/// id, and none of the data that the client may rely on.
/// </summary>
internal sealed class KnownFounding
{
    private FoundingId _known;

    /// <summary>
    /// Why the latest server that knows its cluster is of the wrong one; null if it is not.
    /// </summary>
    public string? Refusal { get; private set; }

    /// <summary>Checks a server's message.</summary>
    /// <returns>The message, a refusal in its place, or null if it is to be dropped.</returns>
    public object? Check(object message)
    {
        var view = message switch
        {
            ClientConnected connected => connected.View,
            KeepAliveReply reply => reply.View,
            BatchRefused refused => refused.View,
            _ => null,
        };

        // Releases up to 0.2.0 tell no founding id. A server without a leader may be left over from an older
        // cluster.
        if (view?.Founding is not { } founding) return message;
        if (_known == FoundingId.None && view.Leader is not null) _known = founding;
        if (founding != FoundingId.None)
            Refusal = !founding.Contradicts(_known)
                ? null
                : "The servers belong to another cluster with the same name: its founding id is "
                + $"{founding}, and this client has used the cluster {_known}. What was written there is "
                + "not in this one. If that is intended, restart the client's application.";
        if (_known == FoundingId.None || founding == _known) return message;
        if (message is not ClientConnected(var server, _, _, _)) return null;

        return founding == FoundingId.None
            ? new ClientRefused(server, $"{server} does not have the cluster's data yet", IsFinal: false)
            : new ClientRefused(server, Refusal!, IsFinal: true);
    }
}
