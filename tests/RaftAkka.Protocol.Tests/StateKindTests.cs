using static RaftAkka.Protocol.StateKind;

namespace RaftAkka.Protocol.Tests;

public sealed class StateKindTests
{
    private static readonly StateKind OfLaterRelease = new(9);
    private static readonly StateKind[] Kinds = [Unknown, Application, Journal, Store, OfLaterRelease];

    [Fact]
    public void The_stored_numbers_and_names_never_change()
    {
        Assert.Equal([0, 1, 2, 3, 9], Kinds.Select(kind => (int)kind.Number));
        Assert.Equal("unknown-0 application journal store unknown-9", string.Join(' ', Kinds));
    }

    [Fact]
    public void Only_known_kinds_differ()
    {
        Assert.Equal([Application, Journal, OfLaterRelease], Kinds.Where(Store.DiffersFrom));
        Assert.DoesNotContain(Kinds, Unknown.DiffersFrom);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_cluster_of_an_unknown_kind_refuses_nothing(bool isOnDisk) =>
        Assert.Empty(RefusedBy(Unknown, isOnDisk));

    [Theory, InlineData(true), InlineData(false)]
    public void A_cluster_of_an_application_or_a_later_kind_refuses_all_other_kinds(bool isOnDisk)
    {
        Assert.Equal([Journal, Store, OfLaterRelease], RefusedBy(Application, isOnDisk));
        Assert.Equal([Application, Journal, Store], RefusedBy(OfLaterRelease, isOnDisk));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_application_may_wrap_a_store(bool isOnDisk) =>
        Assert.Equal([Journal, OfLaterRelease], RefusedBy(Store, isOnDisk));

    [Fact]
    public void An_application_may_wrap_a_journal_only_on_disk()
    {
        Assert.Equal([Store, OfLaterRelease], RefusedBy(Journal, isOnDisk: true));
        Assert.Equal([Application, Store, OfLaterRelease], RefusedBy(Journal, isOnDisk: false));
    }

    private static IEnumerable<StateKind> RefusedBy(StateKind cluster, bool isOnDisk) =>
        Kinds.Where(machine => cluster.Refuses(machine, isOnDisk));
}
