using Akka.Actor.Setup;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Marks the actor system of a tool that opens the directory of a stopped application. That application may
/// have an older release, so the tool's server keeps the layout of the files.
/// </summary>
internal sealed class OfflineToolSetup : Setup;
