namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Keys that a machine writes in ascending order, such as a journal's events. Among other keys, compaction
/// rewrites them. In a column family of their own, each table overlaps no older one, and is only moved.
/// </summary>
/// <param name="Keys">Their range. Those that are stored when the family begins stay where they are.</param>
/// <param name="Level">
/// The machine's first feature level whose servers can open such a database. The family begins when all
/// members have that level, so a server can go back to an older release until then.
/// </param>
internal sealed record AscendingKeys(FamilyRange Keys, byte Level);
