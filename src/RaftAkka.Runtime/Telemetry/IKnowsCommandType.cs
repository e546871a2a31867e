namespace RaftAkka.Telemetry;

/// <summary>A typed state machine.</summary>
internal interface IKnowsCommandType
{
    /// <summary>The name of the state machine's command type; null if it is unknown.</summary>
    string? CommandType { get; }
}
