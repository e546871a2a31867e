namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>Decides where an attempt goes. <see cref="OpenCall"/> decides when there is one.</summary>
internal interface ICallRouter
{
    /// <summary>Sends the attempt that the call has just begun, at most once. It never throws.</summary>
    void Send(OpenCall call);
}
