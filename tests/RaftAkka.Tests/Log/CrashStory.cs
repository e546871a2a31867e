using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>A log's story that crashes at each of its operations in turn.</summary>
internal static class CrashStory
{
    private static readonly int Restarts = Sweep.Of(20, part: 5);

    /// <summary>The names of the disk faults that end the process.</summary>
    public static TheoryData<string> Crashes => [.. Enum.GetNames<DiskFault>().Where(name => name.StartsWith("Crash"))];

    /// <summary>Crashes at each operation, and continues from what a kill and several power losses leave.</summary>
    /// <param name="crashesAt">
    /// Runs the story until it crashes at an operation, counted from 1. Returns null if the story has fewer operations.
    /// </param>
    /// <param name="restarts">Continues after the crash. It gets the seed of the power loss.</param>
    /// <returns>How many operations there are.</returns>
    public static int AtEachOperation(Func<int, LogRig?> crashesAt, Action<LogRig, int> restarts)
    {
        var at = 1;
        for (; crashesAt(at) is { } first; at++)
        {
            for (var seed = 0; seed < Restarts; seed++)
            {
                var rig = seed == 0 ? first : crashesAt(at)!;
                rig.Disk = seed == 0 ? rig.Disk.AfterKill() : rig.Disk.AfterPowerLoss(new Random(seed));
                restarts(rig, seed);
            }
        }

        return at - 1;
    }

    /// <summary>Loses the power at some operations, crashes at each operation of the start after that, and starts again.</summary>
    /// <returns>How many operations of starts crashed.</returns>
    public static int AtEachOperationOfTheNextStart(
        Func<int, LogRig?> crashesAt, DiskFault crash, int seeds, Action<LogRig> start)
    {
        var crashes = 0;
        for (var step = 0; crashesAt(step) is { } first; step++)
        {
            for (var seed = 0; seed < seeds; seed++)
            {
                var rig = seed == 0 ? first : crashesAt(step)!;
                var found = rig.Disk.AfterPowerLoss(new Random(seed));
                for (var operation = 1; StartCrashes(operation); operation++)
                {
                    crashes++;
                    rig.LosePower(new Random(seed));
                    rig.Model.ShouldBe(rig.SegmentedLog);
                }

                bool StartCrashes(int operation)
                {
                    rig.Disk = found.Copy();
                    rig.Disk.FaultAt = (number, _) => number == operation ? crash : DiskFault.None;
                    return MemoryDisk.Crashes(() => start(rig));
                }
            }
        }

        return crashes;
    }
}
