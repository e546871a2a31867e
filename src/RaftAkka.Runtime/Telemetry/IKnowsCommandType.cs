namespace RaftAkka.Telemetry;

/// <summary>A typed state machine.</summary>
internal interface IKnowsCommandType
{
    /// <summary>The name of the machine's type of commands; null if it is unknown.</summary>
    string? CommandType { get; }
}
