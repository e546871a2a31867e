namespace RaftAkka.Processes.Support;

/// <summary>Series of faults with real processes, which each commit meets in the simulator.</summary>
internal static class LongRun
{
    public static void SkipUnlessAskedFor() => Skip.IfNot(Sweep.IsWhole, "a long run; set WHOLE_SWEEPS");
}
