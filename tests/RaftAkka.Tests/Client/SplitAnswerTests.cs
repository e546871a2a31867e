using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Client;

/// <summary>Queries with large results share a batch if the server splits its answers.</summary>
public sealed class SplitAnswerTests : ClientTest
{
    private const int PageBytes = 100 * 1024;

    [Fact]
    public void Queries_with_large_results_travel_together()
    {
        StartAfterOnePage();

        QueryTogether("a", "b", "c", "d", "e", "f");

        Assert.Equal(["a", "b", "c", "d", "e"], N1.ExpectQueries().Texts);
        Assert.Equal(["f"], N1.ExpectQueries().Texts);
    }

    [Fact]
    public void An_older_server_gets_only_the_queries_whose_results_fit_into_one_message()
    {
        StartAfterOnePage(splitsAnswers: false);

        QueryTogether("a", "b");

        Assert.Equal(["a"], N1.ExpectQueries().Texts);
        Assert.Equal(0, N1.Session.ExpectMsg<SendQueries>().AnswerPartBytes);
    }

    [Fact]
    public void Answers_stay_short_on_a_busy_link()
    {
        StartAfterOnePage();
        new LinkProgress(RaftHost.Of(Sys).BusyLinks, N1.Session.Ref.Path.Address).OnReceipt();

        QueryTogether("a", "b");

        Assert.Equal(["a"], N1.ExpectQueries().Texts);
    }

    [Theory, InlineData(2_000, 2_000), InlineData(500_000, 100_000)]
    public void The_parts_keep_the_limits_of_client_and_server(int batchBytesMax, int partBytes)
    {
        Settings = Settings with { BatchBytesMax = batchBytesMax };
        StartAfterOnePage();

        Query("a");

        Assert.Equal(partBytes, N1.Session.ExpectMsg<SendQueries>().AnswerPartBytes);
    }

    [Fact]
    public void A_part_ends_its_queries_while_the_others_wait_for_theirs()
    {
        var (first, second, sent) = AskTwo();

        N1.Says(Part(sent, sequence: 1, "one") with { Continues = true });
        AssertResult("one", first);
        Pass(TimeSpan.FromMilliseconds(150));
        N1.ExpectNothing();

        N1.Says(Part(sent, sequence: 2, "two"));
        AssertResult("two", second);
    }

    [Fact]
    public void The_queries_of_a_lost_part_are_sent_again()
    {
        var (first, _, sent) = AskTwo();

        N1.Says(Part(sent, sequence: 2, "two"));

        N1.AnswersDone(N1.ExpectQueries());
        AssertResult("a!", first);
    }

    [Theory, InlineData(ReadConsistency.Linearizable), InlineData(ReadConsistency.Stale)]
    public void The_queries_that_a_full_answer_has_left_are_packed_anew_at_once(ReadConsistency consistency)
    {
        StartAfterOnePage();
        var calls = "abcd".Select(name => NewQuery($"{name}", consistency)).ToArray();
        Together(calls);

        N1.Says(Part(N1.ExpectQueries(), sequence: 1, new string('x', 10 * PageBytes)));

        Sent[] others = [N1.ExpectQueries(), N1.ExpectQueries(), N1.ExpectQueries()];
        Assert.Equal(["b", "c", "d"], others.SelectMany(sent => sent.Texts));
        foreach (var sent in others) N1.AnswersDone(sent);
        AssertResult("d!", calls[3]);
    }

    [Fact]
    public void An_answer_without_results_gets_a_pause()
    {
        var (_, _, sent) = AskTwo();

        N1.Says(new BatchResults(sent.Number, []));
        N1.ExpectNothing();

        Pass(TimeSpan.FromMilliseconds(150));
        Assert.Equal(["a", "b"], N1.ExpectQueries().Texts);
    }

    [Fact]
    public void The_next_leader_gets_the_queries_that_a_broken_answer_has_left()
    {
        var (_, _, sent) = AskTwo();
        N1.Says(Part(sent, sequence: 1, "one") with { Continues = true });

        N1.Says(new KeepAliveReply(View(term: 2, leader: N2)));
        N2.Takes(View(term: 2, leader: N2));

        Assert.Equal(["b"], N2.ExpectQueries().Texts);
    }

    [Fact]
    public void The_expected_size_of_results_comes_from_all_parts()
    {
        var (_, _, sent) = AskTwo();
        N1.Says(Part(sent, sequence: 1, new string('x', 4 * PageBytes)) with { Continues = true });
        N1.Says(Part(sent, sequence: 2, ""));

        QueryTogether("c", "d", "e");

        Assert.Equal(["c", "d"], N1.ExpectQueries().Texts);
    }

    private static BatchResults Part(Sent sent, long sequence, string result) =>
        new(sent.Number, [new(new SequenceNumber(sequence), CommandStatus.Done, Bytes(result))]);

    private static ClientCall NewQuery(string text, ReadConsistency consistency = default) =>
        new(ClientCallKind.Query, Bytes(text), TimeSpan.FromSeconds(10)) { Consistency = consistency };

    private void StartAfterOnePage(bool splitsAnswers = true)
    {
        StartClient();
        N1.ExpectConnect();
        N1.Says(new ClientConnected(N1.Id, View(1, N1), 100_000, 64) { SplitsAnswers = splitsAnswers });
        Query("page");
        N1.Says(Part(N1.ExpectQueries(), sequence: 1, new string('x', PageBytes)));
    }

    private (ClientCall First, ClientCall Second, Sent Sent) AskTwo()
    {
        StartAfterOnePage();
        var (first, second) = (NewQuery("a"), NewQuery("b"));
        Together(first, second);
        return (first, second, N1.ExpectQueries());
    }
}
