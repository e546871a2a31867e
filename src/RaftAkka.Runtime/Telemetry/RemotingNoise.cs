using Akka.Event;

namespace RaftAkka.Telemetry;

/// <summary>Recognizes the lines that Akka.Remote logs at every attempt to reach a dead peer. Raft logs the loss once.</summary>
internal static class RemotingNoise
{
    private static readonly string[] Beginnings =
    [
        "Tried to associate with unreachable remote address",
        "Association with remote system",
        "No response from remote",
        "Removing receive buffers",
        "Disassociated",
        "AssociationError",
        "The remote system explicitly disassociated",
    ];

    public static bool Includes(LogEvent logged) =>
        logged.LogClass.Namespace?.StartsWith("Akka", StringComparison.Ordinal) == true && Includes(logged.Message?.ToString() ?? "");

    public static bool Includes(string message) => Beginnings.Any(start => message.StartsWith(start, StringComparison.Ordinal));
}
