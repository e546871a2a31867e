using RaftAkka.Log;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Log;

/// <summary>After the base 2, two segments have two entries each, of the terms 2, 3, 3 and 4.</summary>
public sealed class LogContentsTests
{
    private readonly LogContents _log = new(Id(2, 2), Id(2, 2));

    public LogContentsTests()
    {
        _log.Set(LogRig.State(5, "ann"));
        foreach (var entry in Entries(3, 2, 3, 3, 4))
        {
            _log.Add(entry.Id, new EntryPosition((entry.Index.Value - 1) / 2, 0));
            _log.AddConfiguration([]);
        }
    }

    [Theory]
    [InlineData(4, "ann", false)]
    [InlineData(5, "ann", true)]
    [InlineData(5, "bea", false)]
    [InlineData(5, null, false)]
    [InlineData(6, "bea", true)]
    public void A_term_never_goes_back_and_has_one_vote(int term, string? vote, bool isPossible) =>
        Assert.Equal(isPossible, _log.Objection(LogRig.State(term, vote)) is null);

    [Theory]
    [InlineData(2, 5, false)]
    [InlineData(3, 1, false)]
    [InlineData(3, 2, true)]
    [InlineData(5, 2, false)]
    [InlineData(7, 4, true)]
    [InlineData(8, 4, false)]
    public void An_entry_follows_the_base_without_a_gap_or_an_older_term(int index, int term, bool fits) =>
        Assert.Equal(fits, _log.Objection(Id(index, term)) is null);

    [Theory]
    [InlineData(2, 2, 2, 2, false)]
    [InlineData(9, 1, 9, 1, false)]
    [InlineData(9, 2, 9, 2, true)]
    [InlineData(4, 3, 6, 4, true)]
    [InlineData(4, 2, 6, 4, false)]
    [InlineData(4, 3, 5, 3, false)]
    [InlineData(7, 4, 6, 4, false)]
    public void A_base_moves_forward_and_keeps_only_entries_that_follow_it(
        int index, int term, int last, int lastTerm, bool fits) =>
        Assert.Equal(fits, _log.ObjectionToBase(Id(index, term), Id(last, lastTerm)) is null);

    [Fact]
    public void Only_the_base_and_the_entries_have_a_term()
    {
        var terms = Enumerable.Range(1, 7).Select(index => _log.TermAt(At(index))?.Value ?? 0);

        Assert.Equal([0, 2, 2, 3, 3, 4, 0], terms);
    }

    [Theory]
    [InlineData(3, "3", "3", "3-3")]
    [InlineData(4, "3 4", "3 4", "3-3 4-4")]
    [InlineData(5, "3 4 5", "3 4 5", "3-4 5-5")]
    [InlineData(6, "3 4 6", "3 4 5 6", "3-4 5-5 6-6")]
    public void An_entry_replaces_all_from_its_index_on(int index, string terms, string members, string files)
    {
        _log.Add(Id(index, 5), new EntryPosition(3, 0));
        _log.AddConfiguration([]);

        Assert.Equal((terms, members, files), Describe());
    }

    [Theory]
    [InlineData(3, 2, true, "4 6", "4 5 6", "4-4 5-6")]
    [InlineData(4, 3, true, "5 6", "5 6", "5-6")]
    [InlineData(5, 3, true, "6", "6", "6-6")]
    [InlineData(4, 5, false, "", "", "")]
    public void A_base_leaves_only_what_follows_it(
        int index, int term, bool keeps, string terms, string members, string files)
    {
        _log.Compact(Id(index, term), keeps ? _log.Last : Id(index, term));

        Assert.Equal((terms, members, files), Describe());
    }

    [Fact]
    public void Entries_of_deleted_segments_are_not_missed_once_they_are_replaced()
    {
        var log = new LogContents(EntryId.Zero, Id(9, 2));
        Assert.Equal(new Term(2), log.TermAt(At(9)));
        Assert.Null(log.ObjectionToBase(Id(2, 1), Id(9, 2)));
        log.Compact(Id(2, 1), Id(9, 2));

        log.Add(Id(8, 3), new EntryPosition(4, 0));
        log.Compact(Id(3, 1), Id(8, 3));
        Assert.Equal(At(7), log.DeletedThrough);
        Assert.Equal([Id(8, 3)], log.Terms);

        log.Compact(Id(5, 4), Id(5, 4));
        Assert.Equal(At(5), log.DeletedThrough);
    }

    [Fact]
    public void The_vote_may_come_after_its_term()
    {
        _log.Set(LogRig.State(6));

        Assert.Null(_log.Objection(LogRig.State(6, "bea")));
    }

    private (string Terms, string Members, string Files) Describe() => (
        string.Join(' ', _log.Terms.Select(first => first.Index)),
        string.Join(' ', _log.Configurations.Select(known => known.Index)),
        string.Join(' ', _log.Segments.Select(segment => $"{segment.First}-{segment.Last}")));
}
