using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Machine;

namespace RaftAkka.Sessions;

/// <summary>A client's request that has no answer yet.</summary>
/// <param name="From">The sender, which gets the answer.</param>
/// <param name="Observed">What metrics and traces record of it; null if they do not.</param>
/// <param name="Host">The client's host when the request arrived.</param>
/// <param name="Bytes">The size of its payload.</param>
internal sealed record OpenRequest(IActorRef From, ObservedRequest? Observed, ClientHost Host, int Bytes)
{
    public bool IsRegistration { get; init; }

    /// <summary>Whether it waits until there is something new.</summary>
    public bool IsLongPoll { get; init; }

    /// <summary>The size of the messages that answer its queries, in bytes; 0 for one message.</summary>
    public int AnswerPartBytes { get; init; }
}

/// <summary>
/// The requests of one client without an answer. Long polls have a limit of their own, because they wait for long, and must not keep
/// other requests from being answered.
/// </summary>
/// <param name="allPolls">Counts the polls of this client together with those of the others.</param>
internal sealed class OpenRequests(ReadQuota allPolls)
{
    // A quarter of what all clients have in a large heap, so that one client leaves room for others: about 25,000 polls.
    private const int PollBytesMax = 16 * 1024 * 1024;

    private readonly Dictionary<long, OpenRequest> _all = [];
    private int _pollBytes;

    /// <summary>The number of long polls.</summary>
    public int Polls { get; private set; }

    /// <summary>The number of the other requests.</summary>
    public int Count => _all.Count - Polls;

    /// <summary>The client's numbers of the other requests.</summary>
    public IReadOnlyList<long> Numbers =>
        Count == 0 ? [] : [.. _all.Where(open => !open.Value.IsLongPoll).Select(open => open.Key)];

    public bool HasRoomForPoll => _pollBytes < PollBytesMax;

    public void Begin(long batch, OpenRequest request)
    {
        _all.Add(batch, request);
        if (request.IsLongPoll) BeginPoll(QueuedRead.BytesOfPoll(request.Bytes));
        else request.Host.Take(request.Bytes);
    }

    /// <summary>A request is answered. There is none for a duplicate answer.</summary>
    public bool TryEnd(long batch, [NotNullWhen(true)] out OpenRequest? request)
    {
        if (!_all.Remove(batch, out request)) return false;

        End(request);
        return true;
    }

    /// <summary>The client is gone, and gets no answers.</summary>
    public void EndAll()
    {
        foreach (var request in _all.Values) End(request);
        _all.Clear();
    }

    private void End(OpenRequest request)
    {
        if (request.IsLongPoll) EndPoll(QueuedRead.BytesOfPoll(request.Bytes));
        else request.Host.Return(request.Bytes);
    }

    private void BeginPoll(int bytes)
    {
        Polls++;
        _pollBytes += bytes;
        allPolls.Take(bytes);
    }

    private void EndPoll(int bytes)
    {
        Polls--;
        _pollBytes -= bytes;
        allPolls.Return(bytes);
    }
}
