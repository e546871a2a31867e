namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Founding with <c>raft.members</c>. Each server's settings have any list that includes the server, so the
/// lists may differ in every way, except in addresses and priorities. The settings never change.
/// </summary>
internal sealed class MembersListModel(int servers, int terms, int losses) : FoundingModel(terms, losses)
{
    public override IEnumerable<FoundingState> Starts
    {
        get
        {
            IEnumerable<Founder[]> rows = [[]];
            foreach (var slot in Enumerable.Range(0, servers))
                rows = rows.SelectMany(row => Settings(slot).Select(server => row.Append(server).ToArray()));
            return rows.Select(row => new FoundingState(new Row<Founder>(row)));
        }
    }

    protected override Founder Emptied(Founder server) => new(server.Id, server.List);

    // Servers whose lists have nothing in common are meant to be two clusters.
    protected override bool AreTwins(Configuration one, Configuration other) =>
        one.Members.Intersect(other.Members).Any();

    private IEnumerable<Founder> Settings(int slot) => Row.Subsets(Enumerable.Range(0, servers))
        .Where(list => list.Contains(slot))
        .Select(list => new Founder(Row.Name(slot), ListOf([.. list.Select(Row.Member)])));
}
