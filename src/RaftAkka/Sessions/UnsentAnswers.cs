using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;

namespace RaftAkka.Sessions;

/// <summary>
/// The answers of one session that count towards the server's <see cref="AnswerQuota"/>. Akka.Remote drops the
/// answers to a lost connection without a notice, so the session releases them when it learns of the loss.
/// </summary>
internal sealed class UnsentAnswers
{
    private readonly Queue<CountedResults> _counted = new();

    /// <summary>False from the loss of the connection until the client's next message.</summary>
    public bool IsConnected { get; private set; } = true;

    /// <summary>Call when the client has sent something.</summary>
    public void OnConnected() => IsConnected = true;

    /// <summary>Call when the connection is lost, and when the session ends.</summary>
    public void OnConnectionLost()
    {
        IsConnected = false;
        while (_counted.TryDequeue(out var results)) results.Release();
    }

    /// <summary>Counts an answer, unless its receiver needs no serialization or is probably gone.</summary>
    /// <returns>The results to send.</returns>
    public IReadOnlyList<CommandResult> Count(QueriesAnswered answer, IActorRef receiver)
    {
        while (_counted.TryPeek(out var oldest) && oldest.IsReleased) _counted.Dequeue();
        if (!IsConnected || ActorAccess.IsLocal(receiver)) return answer.Results;
        if (answer.Quota?.TryCount(answer.Results, answer.Bytes) is not { } counted) return answer.Results;

        _counted.Enqueue(counted);
        return counted;
    }
}
