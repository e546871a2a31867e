using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Moving;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class KeyTests : CartTest
{
    [Fact]
    public void A_retry_gets_its_first_answer_from_any_instance_and_another_command_an_error()
    {
        End(Send(new Add("tea"), "k"));
        End(Send(new Add("jam")));

        Start<Cart>();

        Assert.Equal(1, End(Send(new Add("tea"), "k")));
        Fails(Send(new Add("oil"), "k"), KeyReused);
        Assert.Equal(1, End(Send(new Add("oil"), "k", id: "bob")));
        Assert.Equal(["tea", "jam"], ItemsOf());
    }

    [Fact]
    public void Of_two_waiting_commands_with_one_key_only_the_first_counts()
    {
        var (first, second) = (Send(new Add("tea"), "k"), Send(new Add("jam"), "k"));

        Assert.Equal(1, End(first));
        Fails(second, KeyReused);
    }

    [Fact]
    public void A_lost_reply_of_the_journal_costs_no_second_write()
    {
        Link.LosesNextReply = true;

        var call = Send(new AddAll(["tea"]));
        Pass(seconds: 0.1);

        Assert.Equal(1, End(call));
        Assert.Equal(["tea"], ItemsOf());
    }

    [Fact]
    public void After_a_day_a_key_that_has_changed_something_stays_used_and_all_else_is_deleted()
    {
        End(Send(new Add("tea"), "answered"));
        Execute(new Give("bob", "jam"), "sent");
        Fails(Send(new Add("tea"), "refused"), AggregateFailure.Refused);
        End(Send(new Add("oil")));
        WriteUntil(TimeSpan.FromHours(23.9));
        Assert.Equal(1, End(Send(new Add("tea"), "answered")));
        Fails(Send(new Add("jam"), "refused"), KeyReused);

        WriteUntil(TimeSpan.FromHours(24.1));

        Assert.Contains("$BBBD", Journal.KindsOfKeys(), StringComparison.Ordinal);
        Fails(Send(new Add("tea"), "answered"), DoneWithoutAnswer);
        Fails(Send(new Add("jam"), "answered"), KeyReused);
        Execute(new Give("bob", "jam"), "sent");
        Assert.Single(Pending());
        Assert.Equal(3, End(Send(new Add("jam"), "refused")));
    }

    [Fact]
    public void A_key_that_is_used_again_before_its_deletion_survives_that()
    {
        End(Send(new Add("tea")));
        Enumerable.Range(100, 700).Select(key => Send(new Add("tea"), $"{key}")).ToList()
            .ForEach(call => Fails(call, AggregateFailure.Refused));
        WriteUntil(TimeSpan.FromDays(1));

        Assert.Equal(2, End(Send(new Add("jam"), "799")));
        WriteUntil(TimeSpan.FromDays(1.1));

        Assert.Equal(2, End(Send(new Add("jam"), "799")));
        Assert.Equal(2, Journal.KindsOfKeys().Count(kind => kind == 'B'));
    }

    [Theory]
    [InlineData(30)]
    [InlineData(-30)]
    public void A_leaders_clock_that_is_a_month_off_neither_hastens_nor_stops_the_expiry(int days)
    {
        End(Send(new Add("tea"), "before"));
        Link.LeaderAhead = TimeSpan.FromDays(days);
        End(Send(new Add("jam"), "meanwhile"));
        Link.LeaderAhead = default;

        WriteUntil(TimeSpan.FromHours(20));
        Assert.Equal((1, 2), (End(Send(new Add("tea"), "before")), End(Send(new Add("jam"), "meanwhile"))));

        WriteUntil(TimeSpan.FromHours(26));
        Assert.Equal("J", string.Concat(Journal.KindsOfKeys().Where(kind => kind is 'A' or 'J')));
    }

    [Fact]
    public void A_call_whose_generated_key_expires_during_its_handler_passes_on_one_key()
    {
        Start<PayingCart>();
        var paying = Send(new Pay("tea"));
        Pass(seconds: 0);
        Link.LeaderAhead = TimeSpan.FromMinutes(6);

        EndCall();
        Pass(seconds: 2);
        EndCall();

        Assert.Equal((1, 2), (End(paying), Provider.Calls.Count));
        Assert.Single(Provider.Calls.DistinctBy(call => call.Context.IdempotencyKey));
    }

    [Fact]
    public void A_retry_gets_its_answer_although_the_disks_are_full()
    {
        End(Send(new Add("tea"), "k"));

        Journal.NextFailure = new CommandNotAppliedException("Full.") { Kind = FailureKind.DiskReserved };

        Assert.Equal(1, End(Send(new Add("tea"), "k")));
    }

    [Fact]
    public void A_late_attempt_with_a_generated_key_is_rejected_and_a_caller_with_a_slow_clock_is_served()
    {
        var (late, replies) = (default(AggregateRequest), new List<AggregateReply>());
        OnTheWay = request => late = request with { };
        End(Send(new AddAll(["tea"])));
        OnTheWay = request => request;
        WriteUntil(TimeSpan.FromMinutes(6));

        Do(() => Shard.Receive(late!, replies.Add));

        Assert.IsType<KeyExpired>(Assert.Single(replies).Outcome);
        Assert.Equal(2, End(Send(new AddAll(["jam"]))));
    }

    [Fact]
    public void An_answer_of_another_type_is_done_without_an_answer()
    {
        End(Send(new Add("tea"), "k"));

        var retry = Caller.CallAsync<Contents>(InputKind.Command, "ann", new Add("tea"), "k", default);

        Fails(retry, DoneWithoutAnswer, "cannot read its answer");
    }

    [Fact]
    public void A_delete_of_events_keeps_their_keys()
    {
        End(Send(new Add("tea"), "k"));

        Journal.Apply(new DeleteEvents("cart-ann"u8.ToArray(), 1));

        Assert.Equal(1, End(Send(new Add("tea"), "k")));
    }

    [Fact]
    public void An_erase_in_several_steps_removes_all_keys_and_answers()
    {
        foreach (var keys in Enumerable.Range(0, 3100).Chunk(1000))
            End(Task.WhenAll(keys.Select(key => Send(new AddAll([]), $"{key}"))));

        End(Journal.Client.EraseAsync("cart-ann"u8.ToArray(), default, new() { Aggregate = "cart/ann" }));

        Assert.Equal("#$Y", Journal.KindsOfKeys());
        Assert.Equal(1, End(Send(new Add("tea"), "0")));
    }

    [Fact]
    public void An_export_keeps_keys_answers_and_the_order_of_messages()
    {
        var empty = Journal.Backup();
        End(Send(new Add("tea"), "expired"));
        WriteUntil(TimeSpan.FromDays(2));
        End(Task.WhenAll(Enumerable.Range(2, 600).Select(key => Send(new Add($"{key}"), $"{key}"))));
        Execute(new Give("bob", "first"), id: "cy");
        var path = Path.Combine(Directory.CreateTempSubdirectory("raftakka-").FullName, "export");
        using (var file = new ExportFile(path))
            new JournalCopy(new RaftRecords(Journal.Client).Export(), file, default).Run();

        empty();
        new JournalCopy(ExportFile.Read(path), new RaftRecords(Journal.Client), default).Run();
        Start<Cart>();

        Assert.EndsWith("\"version\":3}", File.ReadLines(path).First(), StringComparison.Ordinal);
        Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);
        Assert.Equal(99, End(Send(new Add("99"), "99")));
        Fails(Send(new Add("tea"), "expired"), DoneWithoutAnswer, "has expired");
        Execute(new Give("bob", "second"), id: "cy");
        Notify(Pending());
        Assert.Equal(["first", "second"], ItemsOf("bob"));
    }

    [Fact]
    public void A_retry_gets_its_answer_although_its_handler_would_throw_now()
    {
        End(Send(new AddAt(0, "tea"), "k"));

        var (retry, next) = (Send(new AddAt(0, "tea"), "k"), Send(new Add("jam")));

        Assert.Equal((1, 2), (End(retry), End(next)));
    }

    [Fact]
    public void A_retry_calls_no_service()
    {
        var calls = 0;
        Provider.Block = () => calls++;
        Start<PayingCart>();

        Assert.Equal((1, 1, 1), (End(Send(new Weigh("tea"), "k")), End(Send(new Weigh("tea"), "k")), calls));
    }

    [Fact]
    public void A_retry_runs_no_handler_that_awaits_even_without_services()
    {
        Start<CashCart>();
        End(Send(new Pay("tea"), "k"));

        Assert.Equal(nameof(ReadOutcomes), RequestsOf(() => End(Send(new Pay("tea"), "k"))));
    }

    [Fact]
    public void Retries_get_outcomes_that_need_several_reads()
    {
        Start<PayingCart>();
        AddEach("tea");
        int[] lengths = [70_000, 10, 20];
        Assert.Equal(lengths, DenyAll());

        Assert.Equal("ReadOutcomes ReadOutcomes", RequestsOf(() => Assert.Equal(lengths, DenyAll())));

        List<int> DenyAll() => lengths.Select(length => Send(new Deny(length), $"{length}")).ToList()
            .ConvertAll(call => Fails(call, AggregateFailure.Refused).Message.Length + 1);
    }

    [Fact]
    public void Retries_whose_outcomes_exceed_a_write_are_answered_in_a_later_round()
    {
        Start<PayingCart>();
        AddEach("tea");
        DenyAll();
        Replies.Clear();

        DenyAll();

        Assert.Equal(4, Replies.Count(reply => reply is Postponed));

        void DenyAll()
        {
            var calls = Enumerable.Range(0, 25).Select(key => Send(new Deny(100_000), $"{key}")).ToList();
            Pass(seconds: 0.1);
            calls.ForEach(call => Fails(call, AggregateFailure.Refused));
        }
    }

    [Fact]
    public void A_generated_key_has_expired_at_the_very_time_that_it_names()
    {
        AddEach("tea");
        OnTheWay = request =>
        {
            OnTheWay = later => later;
            return request with { Key = request.Key with { Expiry = Journal.Now.UtcTicks } };
        };

        Assert.Equal(2, End(Send(new Add("jam"))));

        Assert.IsType<KeyExpired>(Replies[1]);
    }

    [Fact]
    public void Messages_do_not_keep_a_retry_from_looking_its_key_up()
    {
        AddEach("tea");
        Execute(new Give("ann", "jam"));
        Link.BeforeNext<StoreDecisions>(() => Notify(Pending()));

        AddEach("tea");

        Assert.Equal(4, Link.Writes.Count);
    }

    // The log's time only moves with writes.
    private void WriteUntil(TimeSpan time)
    {
        while (Link.LeaderAhead < time)
        {
            Link.LeaderAhead = new(Math.Min(time.Ticks, Link.LeaderAhead.Ticks + TimeSpan.TicksPerHour));
            End(Send(new AddAll([]), id: "other"));
        }
    }
}
