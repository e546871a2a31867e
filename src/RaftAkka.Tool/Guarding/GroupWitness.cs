using System.ComponentModel;
using System.Diagnostics;

namespace RaftAkka.Tool.Guarding;

/// <summary>
/// An idle shell in the holder's process group, which dies of a TERM for that group. The watchdog's own TERM
/// proves nothing, because stopping every raftakka by its name reaches the watchdog but not the program.
/// </summary>
internal sealed class GroupWitness : IDisposable
{
    private const string Script =
        "trap '' HUP INT QUIT USR1 USR2 ALRM TSTP TTIN TTOU; while read -r line; do echo; done";

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SameSignalWithin = TimeSpan.FromSeconds(5);

    private Process? _shell;

    /// <summary>Returns when the shell ignores the other signals.</summary>
    public GroupWitness() => Start(AnswerTimeout);

    /// <summary>Whether the group has just got a TERM. False if that is unknown.</summary>
    /// <param name="timeLeft">The time after which the caller has more urgent work.</param>
    public bool SawTerminate(TimeSpan timeLeft)
    {
        // A process with a pending fatal signal never answers, however long its death takes.
        var timeout = new TimeSpan(Math.Clamp(timeLeft.Ticks / 3, 0, AnswerTimeout.Ticks));
        if (_shell is not { } shell || Answers(shell, timeout)) return false;

        var saw = shell.WaitForExit(timeout) && shell.ExitCode == 128 + ProgramSignals.Terminate
            && DateTime.UtcNow - shell.ExitTime.ToUniversalTime() < SameSignalWithin;
        Dispose();
        Start(timeout);
        return saw;
    }

    public void Dispose()
    {
        _shell?.Kill();
        _shell?.Dispose();
        _shell = null;
    }

    private static bool Answers(Process shell, TimeSpan timeout)
    {
        try
        {
            shell.StandardInput.BaseStream.Write("\n"u8);
        }
        catch (IOException)
        {
            return false;
        }

        var answer = shell.StandardOutput.ReadLineAsync();
        return answer.Wait(timeout) && answer.Result is not null;
    }

    private void Start(TimeSpan timeout)
    {
        if (OperatingSystem.IsWindows()) return;

        try
        {
            _shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Script])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
            if (!Answers(_shell, timeout)) Dispose();
        }
        catch (Win32Exception)
        {
            // Without a shell, every TERM is passed on: a second one is better than none.
        }
    }
}
