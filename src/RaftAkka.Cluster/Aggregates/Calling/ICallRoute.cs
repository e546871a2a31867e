namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The destination of one attempt of a call. Routes with the same destination are equal.</summary>
internal interface ICallRoute
{
    /// <summary>Why calls get no answer there; null if that is unknown.</summary>
    string? Problem { get; }

    /// <summary>Is called for each reply to such a call. It returns at once.</summary>
    void OnReply();
}
