using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace RaftAkka.Tool.Guarding;

/// <summary>A line of a watchdog's standard input has one of these, and a number.</summary>
internal enum WatchdogOrder
{
    /// <summary>The id of the program; 0 once it has ended.</summary>
    Guard,

    /// <summary>The <see cref="Stopwatch"/> timestamp at which the hold may end.</summary>
    KillAt,

    /// <summary>A signal that the holder got.</summary>
    Forward,
}

/// <summary>
/// A second process beside the holder of a lock. It kills the guarded program if the holder dies or stands
/// still. It also passes on the holder's signals, because it can tell who else got them: a signal for the
/// whole process group, such as Ctrl+C, reaches the watchdog and the program by itself.
/// </summary>
internal sealed class WatchdogProcess(GroupWitness witness)
{
    public const string Argument = "--lock-watchdog";
    public const string Ready = "ready";

    // Two processes learn of one signal within this time of each other.
    private static readonly TimeSpan SameSignalAfter = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SameSignalBefore = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitMax = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<int, (long At, int Count)> _ownSignals = new();
    private readonly Dictionary<int, int> _matchedSignals = [];
    private int _program;
    private long? _killAt;

    private TimeSpan TimeLeft => _killAt is { } at
        ? TimeSpan.FromSeconds((double)(at - Stopwatch.GetTimestamp()) / Stopwatch.Frequency)
        : WaitMax;

    /// <param name="mark">The variable of the program's <see cref="MarkedProcesses"/>.</param>
    public static int Run(string mark)
    {
        using var witness = new GroupWitness();
        var watchdog = new WatchdogProcess(witness);
        using var signals = new ProgramSignals(watchdog.OnSignal);
        var ignored = IgnoreTerminal();
        Rename();
        using (var output = new StreamWriter(Console.OpenStandardOutput())) output.WriteLine(Ready);

        watchdog.FollowOrders();
        watchdog.KillProgram();
        new MarkedProcesses(mark).Kill();
        GC.KeepAlive(ignored);
        return 0;
    }

    // After Ctrl+Z nobody renews the hold, so the watchdog has to go on.
    private static PosixSignalRegistration[] IgnoreTerminal()
    {
        PosixSignal[] signals = OperatingSystem.IsWindows()
            ? [PosixSignal.SIGINT, PosixSignal.SIGQUIT]
            : [PosixSignal.SIGTSTP, PosixSignal.SIGTTIN, PosixSignal.SIGTTOU];
        return [.. signals.Select(one => PosixSignalRegistration.Create(one, got => got.Cancel = true))];
    }

    // So that a signal for all processes named raftakka spares this one.
    private static void Rename()
    {
        try
        {
            if (OperatingSystem.IsLinux()) File.AppendAllText("/proc/self/comm", "lock-watchdog");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // It works under its old name, too.
        }
    }

    // Returns when the holder has died, or its time is over.
    private void FollowOrders()
    {
        var lines = new BlockingCollection<string>();
        new Thread(() =>
        {
            using var input = new StreamReader(Console.OpenStandardInput());
            while (input.ReadLine() is { } line) lines.Add(line);
            lines.CompleteAdding();
        })
        { IsBackground = true }.Start();

        while (!lines.IsCompleted)
        {
            // If this process stood still, later orders may be on their way.
            var wait = Math.Clamp(TimeLeft.TotalMilliseconds, 1, WaitMax.TotalMilliseconds);
            if (lines.TryTake(out var line, (int)wait)) Follow(line.Split(' '));
            else if (TimeLeft <= TimeSpan.Zero) return;
        }
    }

    private void Follow(string[] words)
    {
        var number = long.Parse(words[1], CultureInfo.InvariantCulture);
        switch (Enum.Parse<WatchdogOrder>(words[0]))
        {
            case WatchdogOrder.Guard:
                // A TERM that the group has got by now may have come before the program's start.
                if ((_program = (int)number) != 0) witness.SawTerminate(TimeLeft);
                break;
            case WatchdogOrder.KillAt: _killAt = number; break;
            case WatchdogOrder.Forward when _program != 0: Forward((int)number); break;
        }
    }

    private void OnSignal(int signal) => _ownSignals.AddOrUpdate(
        signal, (Stopwatch.GetTimestamp(), 1), (_, before) => (Stopwatch.GetTimestamp(), before.Count + 1));

    private void Forward(int signal)
    {
        var wasForGroup = signal == ProgramSignals.Terminate
            ? witness.SawTerminate(TimeLeft)
            : SpinWait.SpinUntil(() => TryMatch(signal) || TimeLeft <= TimeSpan.Zero, SameSignalAfter);
        if (!wasForGroup || !ProgramSignals.SharesGroup(_program)) ProgramSignals.Send(_program, signal);
    }

    // Each signal of this process accounts for one of the holder's.
    private bool TryMatch(int signal)
    {
        var matched = _matchedSignals.GetValueOrDefault(signal);
        var own = _ownSignals.GetValueOrDefault(signal);
        var isNew = own.Count > matched && Stopwatch.GetElapsedTime(own.At) < SameSignalBefore;
        _matchedSignals[signal] = isNew ? matched + 1 : own.Count;
        return isNew;
    }

    private void KillProgram()
    {
        if (_program == 0) return;

        try
        {
            using var program = Process.GetProcessById(_program);
            program.Kill(entireProcessTree: true);
        }
        catch (Exception failure) when (failure is ArgumentException or AggregateException or Win32Exception)
        {
            // It has ended, or belongs to another user.
        }
    }
}
