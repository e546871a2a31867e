namespace RaftAkka.Protocol.Engines;

/// <summary>
/// A working copy with a layout of files that older releases cannot open. It adopts that layout only when no
/// member runs one of them. Each server does so at its own time, so the keys and values must stay the same.
/// </summary>
internal interface ILevelledLayout
{
    /// <summary>Call before each run of entries.</summary>
    /// <param name="level">
    /// The lowest <see cref="IFeatureLevels.FeatureLevelMax"/> among the members; lower while one is unknown.
    /// </param>
    /// <exception cref="StorageException">The disk failed, as in a write.</exception>
    void OnSharedLevel(byte level);
}
