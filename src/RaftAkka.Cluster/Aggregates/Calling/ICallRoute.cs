namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The destination of one attempt of a call. Routes with the same destination are equal.</summary>
internal interface ICallRoute
{
    /// <summary>Why calls on this route get no reply; null if the reason is unknown.</summary>
    string? Problem { get; }

    /// <summary>Called for each reply to a call on this route. It does not block.</summary>
    void OnReply();
}
