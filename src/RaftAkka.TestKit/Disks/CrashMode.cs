namespace RaftAkka.TestKit.Disks;

/// <summary>What happens to bytes and names that were not synced when a machine loses its power.</summary>
internal enum CrashMode
{
    /// <summary>All of it is lost.</summary>
    LoseUnsynced,

    /// <summary>All of it had reached the disk by chance.</summary>
    KeepUnsynced,

    /// <summary>Each sector has its contents from some moment since the last sync, and some names are old.</summary>
    TearUnsynced,
}
