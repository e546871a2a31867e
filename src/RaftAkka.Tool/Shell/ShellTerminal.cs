using PrettyPrompt.Consoles;

namespace RaftAkka.Tool.Shell;

/// <summary>The terminal of this process, as the line editor sees it.</summary>
internal class ShellTerminal : SystemConsole, IConsole
{
    // The editor would join pasted lines, and lines that were typed during a command, into one input.
    bool IConsole.KeyAvailable => false;

    // Has no effect, so that Ctrl-C stays the signal that stops the servers.
    bool IConsole.CaptureControlC { get; set; }

    void IConsole.SetModifyOtherKeys(bool enabled)
    {
        // A signal can end the process in the middle of a line, and the terminal would stay in this mode.
    }
}
