using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Tests.Aggregates.Banking;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>Three instances in virtual time. The last one is the home of all shards.</summary>
public sealed class StandInTests : BankTest
{
    private readonly Guid _service = Guid.NewGuid();
    private readonly List<(string Line, TaskCompletionSource End)> _checks = [];
    private VirtualSharding _sharding = null!;

    public StandInTests() => Logbook.Services[_service] = line =>
    {
        _checks.Add((line, new TaskCompletionSource()));
        return _checks[^1].End.Task;
    };

    private VirtualNode Caller => _sharding.Nodes[0];

    private VirtualNode Other => _sharding.Nodes[1];

    private VirtualNode Victim => _sharding.Nodes[2];

    private int StoodIn => _sharding.Nodes.Sum(node => node.StoodIn);

    [Theory]
    [InlineData(true, 0.4), InlineData(false, 0.6)]
    public void Commands_pass_over_a_silent_home_in_their_order(bool isKilled, double seconds)
    {
        Start<Logbook>();
        Do(() => Silence(isKilled));

        var calls = Enumerable.Range(0, 9).Select(n => Send(new Write($"{n}"), seconds / 10)).ToList();
        Pass(seconds / 10);

        Assert.All(calls, call => Assert.True(call.IsCompletedSuccessfully));
        Assert.Equal("012345678", Read());
    }

    [Fact]
    public void All_callers_choose_the_same_stand_in()
    {
        Start<Logbook>();
        Do(() => _sharding.Kill(Victim));

        Do(() => _ = Other.ExecuteAsync("a", new Write("1")));
        Send(new Write("2"), seconds: 1);

        Assert.Equal([0, 2], new[] { Caller.StoodIn, Other.StoodIn }.Order());
    }

    [Fact]
    public void Calls_return_to_a_home_that_answers_again_and_its_old_attempts_change_nothing()
    {
        Start<Logbook>();
        Do(Victim.Clock.Pause);
        Send(new Write("1"), seconds: 3);
        Do(Victim.Clock.Resume);
        Pass(seconds: 0.2);
        var before = StoodIn;

        Send(new Write("2"), seconds: 0.1);

        Assert.Equal("12", Read());
        Assert.Equal((1, 1), (before, StoodIn));
    }

    [Fact]
    public void A_stand_in_that_goes_silent_is_passed_over_too()
    {
        Start<Logbook>();
        Caller.CanStandIn = false;
        Do(() => _sharding.Kill(Victim));
        Send(new Write("1"), seconds: 1);
        Caller.CanStandIn = true;
        Do(Other.Clock.Pause);

        Assert.True(Send(new Write("2"), seconds: 1).IsCompletedSuccessfully);
    }

    [Fact]
    public void A_handler_that_awaits_stays_at_a_paused_home_and_so_do_the_later_commands_of_its_id()
    {
        Start<Logbook>();
        Send(new WriteChecked(_service, "1"), seconds: 0.1);
        Do(Victim.Clock.Pause);

        var later = Send(new Write("2"), seconds: 1);
        var ofOtherId = Send(new Write("x"), seconds: 8, id: IdBeside("a"));

        Assert.Equal((false, true), (later.IsCompleted, ofOtherId.IsCompletedSuccessfully));
        Do(Victim.Clock.Resume);
        Do(Assert.Single(_checks).End.SetResult);
        Pass(seconds: 0.1);
        Assert.Equal("12", Read());
        Assert.Single(_checks);
    }

    [Fact]
    public void A_command_that_has_only_been_held_back_has_stored_nothing()
    {
        Start<Logbook>();
        Do(Victim.Clock.Pause);
        Send(new Write("1"), seconds: 1, IdBeside("a"));
        _sharding.Type.Options.CallTimeout = TimeSpan.FromMinutes(1);
        Send(new WriteChecked(_service, "2"), seconds: 0);
        _sharding.Type.Options.CallTimeout = TimeSpan.FromSeconds(5);

        var held = Send(new Write("3"), seconds: 6);

        var failure = Assert.IsType<AggregateCallException>(held.Exception?.InnerException);
        Assert.Equal(AggregateFailure.Unavailable, failure.Failure);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_class_with_services_gets_a_stand_in_only_after_a_closed_connection(bool isKilled)
    {
        Start<LogbookWithServices>();
        Do(() => Silence(isKilled));

        var call = Send(new Write("1"), seconds: isKilled ? 0.4 : 9);

        Assert.Equal(isKilled, call.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_missing_home_is_no_closed_connection_and_may_still_run_a_handler_that_awaits()
    {
        Start<Logbook>();
        Do(() => Array.Clear(_sharding.Homes));

        var plain = Send(new Write("1"), seconds: 8);
        Send(new WriteChecked(_service, "2"), seconds: 0, IdBeside("a"));
        Assert.False(plain.IsCompleted);
        Pass(seconds: 2);

        Assert.True(plain.IsCompletedSuccessfully);
        Assert.Empty(_checks);
    }

    [Fact]
    public void A_home_that_only_the_lost_coordinator_knew_is_reached_directly_and_runs_its_handler_once()
    {
        Start<Logbook>();
        Do(() => Array.Clear(_sharding.Homes));
        _sharding.Untold = Other;
        var call = Send(new WriteChecked(_service, "1"), seconds: 0.4);
        Assert.Single(_checks);

        Do(() => _sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 3);
        Do(Assert.Single(_checks).End.SetResult);
        Pass(seconds: 0.1);

        Assert.Equal((true, 0), (call.IsCompletedSuccessfully, StoodIn));
    }

    [Fact]
    public void A_killed_home_stays_closed_while_Akka_has_none()
    {
        Start<LogbookWithServices>();
        Do(() => _sharding.Kill(Victim));
        Send(new Write("1"), seconds: 10);
        Do(() => Array.Clear(_sharding.Homes));
        Pass(seconds: 1);

        Assert.True(Send(new Write("2"), seconds: 0.1).IsCompletedSuccessfully);
    }

    [Fact]
    public void A_handler_that_runs_at_a_stand_in_is_not_repeated_when_the_shard_has_a_home_again()
    {
        Start<Logbook>();
        Do(() => _sharding.Kill(Victim));
        var call = Send(new WriteChecked(_service, "1"), seconds: 1);

        Do(() => _sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 1);
        Send(new Write("2"), seconds: 7);
        Do(Assert.Single(_checks).End.SetResult);
        Pass(seconds: 0.1);

        Assert.True(call.IsCompletedSuccessfully);
        Assert.Equal(("12", 1), (Read(), _checks.Count));
    }

    [Fact]
    public void A_slow_handler_is_no_silence()
    {
        Start<Logbook>();

        Send(new WriteChecked(_service, "1"), seconds: 0);
        Do(() => _ = Other.ExecuteAsync("a", new Write("2")));
        Pass(seconds: 9);

        Assert.Equal(0, StoodIn);
    }

    [Fact]
    public void A_slow_link_is_mistaken_for_a_silence_only_once()
    {
        Start<Logbook>();
        _sharding.Latency = TimeSpan.FromMilliseconds(300);
        Send(new Write("first"), seconds: 3);
        var before = StoodIn;

        for (var n = 0; n < 5; n++) Send(new Write($"{n}"), seconds: 3);

        Assert.Equal(before, StoodIn);
    }

    [Fact]
    public void A_pause_of_the_caller_proves_nothing_about_the_home()
    {
        Start<Logbook>();
        Send(new Write("1"), seconds: 0);
        Do(Caller.Clock.Pause);
        Pass(seconds: 5);

        Do(Caller.Clock.Resume);
        Pass(seconds: 1);

        Assert.Equal(0, StoodIn);
    }

    [Fact]
    public void Quick_calls_cause_no_probe()
    {
        Start<Logbook>();

        for (var n = 0; n < 100; n++) Send(new Write("x"), seconds: 0.02);
        Pass(seconds: 5);

        Assert.Equal(0, Caller.Probes);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_message_follows_to_the_stand_in(bool isKilled)
    {
        Start<Logbook>();
        var sender = IdInOtherShard("a");
        Do(() => _sharding.Place(Caller.Router.ShardOf(sender), Other));
        Do(() => Silence(isKilled));
        Pass(seconds: 5);

        Send(new Forward("a", "1"), seconds: 1, sender);

        Assert.Empty(Pending());
        Assert.Equal("1", Read());
    }

    [Theory]
    [InlineData(false, 0), InlineData(true, 5.2)]
    public void A_message_that_a_killed_instance_has_claimed_is_not_held_for_its_back_off(
        bool isServerOld, double seconds)
    {
        Start<Logbook>();
        IsOfLastRelease = isServerOld;
        foreach (var node in _sharding.Nodes)
            node.BeforeNotice = () =>
            {
                if (!_sharding.Nodes.Exists(one => one.IsClosed)) KillAndMoveShards(node);
            };

        Send(new Forward("a", "1"), seconds: 0.1, id: "b");
        Assert.Equal(isServerOld, Pending().Count == 1);
        Pass(seconds);

        Assert.Empty(Pending());

        void KillAndMoveShards(VirtualNode claimant)
        {
            _sharding.Kill(claimant);
            Array.Fill(_sharding.Homes, claimant == Other ? Caller : Other);
        }
    }

    [Fact]
    public void A_notice_that_a_home_has_lost_comes_again_when_the_shard_answers()
    {
        Start<LogbookWithServices>();
        var sender = IdInOtherShard("a");
        Do(() => _sharding.Place(Caller.Router.ShardOf(sender), Other));
        Do(() => Victim.IsClosed = true);
        Do(Victim.Clock.Pause);
        Send(new Forward("a", "1"), seconds: 0.1, sender);
        Do(() => _sharding.Place(Caller.Router.ShardOf("a"), home: null));
        Pass(seconds: 0.6);

        Do(() => _sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 0.2);

        Assert.Empty(Pending());
    }

    [Fact]
    public void A_reminder_follows_to_the_stand_in()
    {
        Start<Logbook>();
        foreach (var node in _sharding.Nodes) node.BeforeNotice = Victim.Clock.Pause;

        Send(new Remind(_service, "1"), seconds: 2);

        Assert.Empty(Pending());
    }

    [Fact]
    public void The_search_for_lost_notices_ends_no_back_off()
    {
        Start<Logbook>();
        var runs = 0;
        Logbook.Services[_service] = _ => Task.FromException(new IOException($"Run {++runs} fails."));
        Send(new Remind(_service, "1"), seconds: 0.5);

        Do(() => _sharding.Kill(Other));
        Pass(seconds: 4);

        Assert.Equal(1, runs);
    }

    [Fact]
    public void A_shard_without_a_home_is_reported_despite_its_stand_in_until_it_has_one()
    {
        Start<Logbook>();
        _sharding.Cause = "A member lacks it.";
        Do(() => Array.Clear(_sharding.Homes));

        Assert.True(Send(new Write("1"), seconds: 19).IsCompletedSuccessfully);
        Assert.Null(Caller.Router.MissingHomes.Problem);
        var waiting = Send(new WriteChecked(_service, "2"), seconds: 31);

        const string Text =
            "A shard of the aggregate 'log' has had no home for 20 s, although all members were "
            + "reachable. A member lacks it.";
        Assert.Equal(Text, Caller.Router.MissingHomes.Problem);
        Assert.Contains(Text, waiting.Exception!.InnerException!.Message, StringComparison.Ordinal);
        Assert.InRange(Caller.Probes, 1, 15);
        Do(() => _sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 0.1);
        Assert.Null(Caller.Router.MissingHomes.Problem);
    }

    [Fact]
    public void The_time_with_an_unreachable_member_does_not_count_towards_that_report()
    {
        Start<Logbook>();
        Do(Victim.Clock.Pause);
        Send(new Write("1"), seconds: 10);
        _sharding.AreAllReachable = false;
        Pass(seconds: 30);
        _sharding.AreAllReachable = true;

        Pass(seconds: 19);
        Assert.Null(Caller.Router.MissingHomes.Problem);
        Pass(seconds: 2);
        Assert.NotNull(Caller.Router.MissingHomes.Problem);
    }

    private void Start<TAggregate>()
    {
        _sharding = new VirtualSharding(Clock, typeof(TAggregate));
        Do(() =>
        {
            for (var number = 0; number < 3; number++) _sharding.Add(this, new Random(number));
            Array.Fill(_sharding.Homes, Victim);
        });
        Pass(seconds: 0.1);
    }

    private void Silence(bool isKilled)
    {
        if (isKilled) _sharding.Kill(Victim);
        else Victim.Clock.Pause();
    }

    private void Do(Action action)
    {
        Clock.CreateTimer(_ => action(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        Pass(seconds: 0);
    }

    private Task Send(ICommand command, double seconds, string id = "a")
    {
        Task call = null!;
        Do(() => call = Caller.ExecuteAsync(id, command));
        Pass(seconds);
        return call;
    }

    private string Read() => string.Concat(End(() => Caller.ReadAsync("a")));

    private List<StoredReminder> Pending() =>
        End(() => Journal.Client.QueryAsync(new ListReminders(default, CountMax: 9), default));

    private string IdBeside(string id) => IdWhere(shard => shard == Caller.Router.ShardOf(id));

    private string IdInOtherShard(string id) => IdWhere(shard => shard != Caller.Router.ShardOf(id));

    private string IdWhere(Func<int, bool> fits) =>
        Enumerable.Range(0, 100).Select(n => $"id-{n}").First(id => fits(Caller.Router.ShardOf(id)));
}
