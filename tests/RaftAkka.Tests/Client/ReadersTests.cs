using RaftAkka.Client;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Tests.Client.ClientFixture;

namespace RaftAkka.Tests.Client;

/// <summary>Two servers that answer queries, without a leader.</summary>
public sealed class ReadersTests
{
    private readonly ClientFixture _client = new(settings => settings with { ReadFrom = ReadFrom.Any });
    private readonly RecordingActor _n1 = new();
    private readonly RecordingActor _n2 = new();

    public ReadersTests()
    {
        Readers.Add(_client.Accept(N1, session: _n1));
        Readers.Add(_client.Accept(N2, session: _n2));
    }

    private Readers Readers => _client.Parts.Readers;

    [Fact]
    public void Queries_are_sent_to_the_servers_in_turn()
    {
        Query();
        _n1.Hears<SendQueries>();
        _n2.HearsNothing();

        Query();
        _n2.Hears<SendQueries>();
        _n1.HearsNothing();
    }

    [Fact]
    public void Queries_of_a_silent_server_are_sent_to_another()
    {
        Query();
        var first = _n1.Hears<SendQueries>();

        _client.Pass(1000);
        Readers.OnTick();

        Assert.Equal(first.Payload, _n2.Hears<SendQueries>().Payload);
        _n1.HearsNothing();
    }

    [Fact]
    public void Silent_servers_that_connect_again_do_not_take_all_tries_of_a_query()
    {
        var answering = new RecordingActor();
        Readers.Add(_client.Accept(N3, session: answering));
        for (var earlier = 0; earlier < 3; earlier++) Readers.NextInTurn();
        Query();
        var first = _n1.Hears<SendQueries>();

        _client.Pass(1000);
        Readers.OnTick();
        _n2.Hears<SendQueries>();
        Readers.Add(_client.Accept(N1, session: _n1));
        _client.Pass(2000);
        Readers.OnTick();

        Assert.Equal(first.Payload, answering.Hears<SendQueries>().Payload);
    }

    [Fact]
    public void A_server_that_connects_again_and_again_does_not_take_all_polls()
    {
        var polled = new List<ServerId>();

        for (var poll = 0; poll < 4; poll++)
        {
            polled.Add(Readers.NextInTurn()!.Server);
            if (polled[^1] != N1) continue;

            Readers.OnLeaderLost(N1);
            Readers.Add(_client.Accept(N1, session: _n1));
        }

        Assert.Equal([N1, N2, N1, N2], polled);
    }

    [Fact]
    public void A_retry_prefers_a_server_with_work_to_an_idle_one_that_was_silent()
    {
        LetN1BeSilent();
        var answering = new RecordingActor();
        Readers.Add(_client.Accept(N3, session: answering));
        _client.Pass(2000);
        Query();
        answering.Hears<SendQueries>();
        Readers.Add(_client.Accept(N1, session: _n1));

        Readers.OnTick();

        _n1.HearsNothing();
        answering.Hears<SendQueries>();
    }

    [Fact]
    public void A_server_that_was_silent_gets_no_poll_for_half_a_minute()
    {
        LetN1BeSilent();
        Readers.Add(_client.Accept(N1, session: _n1));

        Assert.Equal([N2, N2], [Readers.NextInTurn()!.Server, Readers.NextInTurn()!.Server]);

        _client.Pass(30_000);
        Assert.Equal(N1, Readers.NextInTurn()!.Server);
    }

    [Fact]
    public void A_poll_without_an_answer_moves_to_a_server_that_was_asked_later()
    {
        var polls = _client.Parts.Polls;
        polls.Add(_client.Call(kind: ClientCallKind.Query));
        polls.Flush();
        _n1.Hears<SendQueries>();
        Assert.Equal(N2, Readers.NextInTurn()!.Server);

        _client.Pass(12_000);
        polls.OnTick();
        polls.Flush();

        _n1.HearsNothing();
        Assert.True(_n2.Hears<SendQueries>().IsLongPoll);
    }

    [Fact]
    public void A_server_that_was_silent_still_gets_new_queries()
    {
        LetN1BeSilent();
        Readers.Add(_client.Accept(N1, session: _n1));

        Query();

        _n1.Hears<SendQueries>();
    }

    [Fact]
    public void Without_a_server_a_query_waits()
    {
        Readers.OnLeaderLost(N1);
        Readers.OnLeaderLost(N2);
        Query();

        Readers.Add(_client.Accept(N1, session: _n1));
        Readers.Flush();

        _n1.Hears<SendQueries>();
    }

    // Afterwards, n2 has the query.
    private void LetN1BeSilent()
    {
        Query();
        _n1.Hears<SendQueries>();
        _client.Pass(1000);
        Readers.OnTick();
        _n2.Hears<SendQueries>();
    }

    private void Query()
    {
        _client.Call(kind: ClientCallKind.Query);
        Readers.Flush();
    }
}
