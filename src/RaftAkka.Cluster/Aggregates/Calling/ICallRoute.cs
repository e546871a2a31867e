namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>Where an attempt of a call has gone. Two routes are equal if they lead to one place.</summary>
internal interface ICallRoute
{
    /// <summary>Why calls get no answer there; null if that is unknown.</summary>
    string? Problem { get; }

    /// <summary>Is called for each reply to such a call. It returns at once.</summary>
    void OnReply();
}
