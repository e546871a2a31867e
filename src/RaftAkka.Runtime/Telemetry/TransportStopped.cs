namespace RaftAkka.Telemetry;

/// <summary>
/// The transport publishes this on the event stream when Akka.Remote shuts it down. In an orderly shutdown,
/// the application's actors have stopped by then. Otherwise remoting has failed, and never starts again.
/// </summary>
internal sealed record TransportStopped;
