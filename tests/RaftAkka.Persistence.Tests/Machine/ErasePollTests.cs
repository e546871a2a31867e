using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Wire;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>How a server tells applications which ids to check for an erase.</summary>
public sealed class ErasePollTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    public void Dispose() => _journal.Dispose();

    [Fact]
    public async Task A_poll_waits_through_writes_and_ends_at_an_erase()
    {
        var poll = PollAsync(after: 0);
        _journal.Apply(WriteOf("a", 0, (1, 1, [])));
        Assert.Equal(1, _journal.WaitingPolls);

        _journal.Apply(new EraseId(Name("a")));

        Assert.Equal(2, (await poll).LastOffset);
        Assert.Equal([EraseNews.FingerprintOf("a"u8)], (await poll).Fingerprints);
    }

    [Fact]
    public async Task A_node_that_comes_back_gets_the_erases_that_it_has_missed()
    {
        WriteAndErase("seen");
        WriteAndErase("b");
        WriteAndErase("c");

        var news = await PollAsync(after: 2);

        Assert.Equal([EraseNews.FingerprintOf("b"u8), EraseNews.FingerprintOf("c"u8)], news.Fingerprints);
    }

    [Fact]
    public async Task All_ids_are_suspect_when_the_server_has_not_applied_the_erase_itself()
    {
        _journal.Apply(WriteOf("a", 0, (1, 1, [])));
        var poll = PollAsync(after: 1);

        _journal.Reopen(missed: new EraseId(Name("a")));

        Assert.Equal(new EraseNews(LastOffset: 2, Fingerprints: null), await poll);
    }

    [Fact]
    public async Task All_ids_are_suspect_for_a_node_that_is_ahead_of_a_restored_journal() =>
        Assert.Null((await PollAsync(after: 7)).Fingerprints);

    [Fact]
    public void All_ids_are_suspect_for_a_node_that_has_missed_more_than_the_server_remembers()
    {
        EraseNews? told = null;
        var polls = new ErasePolls(news => AnswerCodec.Encode(told = news));
        var counters = new State.Counters();
        polls.OnOpened(counters);
        while (counters.LastOffset <= ErasePolls.RememberedMax) polls.OnErased("a"u8, ++counters.LastOffset);
        const int Forgotten = ErasePolls.RememberedMax / 2;

        polls.Begin(new PollErases(After: Forgotten - 1), () => { }).Answer();
        Assert.Null(told!.Fingerprints);

        polls.Begin(new PollErases(After: Forgotten), () => { }).Answer();
        Assert.Equal(counters.LastOffset - Forgotten, told.Fingerprints!.Count);
    }

    [Fact]
    public void A_role_that_is_limited_to_some_ids_may_poll() =>
        Assert.True(new JournalPolicy().IsWithin(new PollErases(After: 0).Encode(), "order-"u8));

    private Task<EraseNews> PollAsync(long after) =>
        _journal.Client.PollAsync(new PollErases(after), default);

    private void WriteAndErase(string id)
    {
        _journal.Apply(WriteOf(id, 0, (1, 1, [])));
        _journal.Apply(new EraseId(Name(id)));
    }
}
