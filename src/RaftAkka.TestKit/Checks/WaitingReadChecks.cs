using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Reads;

namespace RaftAkka.TestKit.Checks;

/// <summary>
/// Checks that the queries that wait for one server's machine stay within the documented limit (reads-waiting-bytes-max),
/// for any number of clients.
/// </summary>
internal sealed class WaitingReadChecks(Violations violations, ServerId server, long bytesMax)
{
    // The allowance above the limit: the batch that reaches it, and the refused one. All batches here are small.
    private const long Slack = 4 * 1024;

    private readonly Dictionary<(IActorRef From, long Batch), int> _bytes = [];
    private long _sum;

    /// <summary>An actor of the server handles a message.</summary>
    public void OnHandling(Envelope envelope)
    {
        switch (envelope.Message)
        {
            // The answer to a local barrier passes no mailbox, so it would never be removed.
            case ValidatedQueries(var read) when envelope.Sender is not LocalBarrier:
                Add(envelope.Sender, read.Batch, read.Payload.Length);
                break;
            case AnswerQueries queries:
                foreach (var read in queries.Reads) Remove(read.From, read.Batch);
                break;
        }
    }

    /// <summary>An actor of the server tells another one something.</summary>
    public void OnTold(IActorRef receiver, object message)
    {
        switch (message)
        {
            case ProposalRefused refused:
                Remove(receiver, refused.Batch);
                break;
            case AnswerQueries queries:   // This includes queries that the machine defers.
                foreach (var read in queries.Reads) Add(read.From, read.Batch, read.Payload.Length);
                break;
        }
    }

    private void Add(IActorRef from, long batch, int bytes)
    {
        if (!_bytes.TryAdd((from, batch), bytes)) return;

        _sum += bytes;
        violations.Require(_sum <= bytesMax + Slack, "what waits to be read is bounded",
            $"{_sum} bytes of queries wait at {server}; its limit is {bytesMax}");
    }

    private void Remove(IActorRef from, long batch)
    {
        if (_bytes.Remove((from, batch), out var bytes)) _sum -= bytes;
    }
}
