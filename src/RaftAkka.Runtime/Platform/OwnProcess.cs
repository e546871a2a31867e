namespace RaftAkka.Platform;

/// <summary>
/// Says whether this process is one of our executables. In an application, the threads of the sockets and the
/// global settings of other libraries are not ours to use.
/// </summary>
internal static class OwnProcess
{
    public static bool IsDeclared { get; private set; }

    /// <summary>Call first in <c>Main</c>.</summary>
    public static void Declare() => IsDeclared = true;
}
