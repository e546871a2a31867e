namespace RaftAkka.Telemetry;

/// <summary>A typed state machine, or a client that may have connected to one.</summary>
internal interface IKnowsCommandType
{
    /// <summary>The name of the machine's type of commands; null if it is unknown.</summary>
    string? CommandType { get; }
}
