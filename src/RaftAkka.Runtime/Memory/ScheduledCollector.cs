// Only servers outside of the simulator use this file.
#pragma warning disable RS0030

using System.Runtime;

namespace RaftAkka.Memory;

/// <summary>Follows the <see cref="CollectionSchedule"/> while a server of the process wants it.</summary>
internal static class ScheduledCollector
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly HashSet<object> Servers = [];

    private static GCLatencyMode _modeBefore;
    private static volatile Thread? _thread;

    public static void Start(object server)
    {
        lock (Servers)
        {
            if (!Servers.Add(server) || Servers.Count > 1) return;

            // Compacting a large heap stops all threads for longer than an election timeout. In this mode,
            // .NET does so only when memory is short.
            _modeBefore = GCSettings.LatencyMode;
            GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
            (_thread = new Thread(Run) { IsBackground = true, Name = "gc schedule" }).Start();
        }
    }

    /// <summary>The last server leaves the collector as the first one has found it.</summary>
    public static void Stop(object server)
    {
        lock (Servers)
            if (Servers.Remove(server) && Servers.Count == 0)
                (_thread, GCSettings.LatencyMode) = (null, _modeBefore);
    }

    private static void Run()
    {
        var schedule = new CollectionSchedule(MemoryPlan.ProcessHeap);
        for (; _thread == Thread.CurrentThread; Thread.Sleep(Interval))
        {
            try
            {
                CollectIfDue(schedule);
            }
            catch (OutOfMemoryException)
            {
                // The application decides whether a full heap ends its process.
            }
        }
    }

    private static void CollectIfDue(CollectionSchedule schedule)
    {
        var bytes = GC.GetTotalMemory(forceFullCollection: false);

        // The mode stays Batch if the operator has turned background collections off.
        if (bytes < schedule.GarbageBytesAllowed || GCSettings.LatencyMode == GCLatencyMode.Batch)
            return;

        var (background, blocking) =
            (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var last = background.Index > blocking.Index ? background : blocking;
        var heap = new HeapState(bytes, last.PromotedBytes, GC.CollectionCount(0), background.Index);
        var due = schedule.Next(heap, TimeSpan.FromMilliseconds(Environment.TickCount64));

        // If most young objects survive, .NET would promote them where they are. Only compacting moves them
        // into the holes of the old generation, which a background collection leaves and never closes.
        // With 'blocking', the call would first wait for a running background collection, while the young
        // generations grow.
        if (due.HasFlag(Collection.Young))
            GC.Collect(generation: 1, GCCollectionMode.Forced, blocking: false, compacting: true);
        if (due.HasFlag(Collection.Background))
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }
}
