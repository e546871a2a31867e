namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>Decides where to send an attempt. <see cref="OpenCall"/> decides when to send it.</summary>
internal interface ICallRouter
{
    /// <summary>Sends the attempt that the call has just begun, at most once. It never throws.</summary>
    void Send(OpenCall call);
}
