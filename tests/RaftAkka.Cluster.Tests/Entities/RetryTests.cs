using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A retry runs no handler and costs no restart that it can avoid.</summary>
[Collection(nameof(TwoNodes))]
public sealed class RetryTests(TwoNodes nodes)
{
    private readonly Provider _provider = new();

    [Theory]
    [InlineData("task"), InlineData("async void")]
    public async Task An_async_handler_does_not_run_for_a_stored_id(string way)
    {
        var till = nodes.Start<Till>(_provider);

        await Task.WhenAll(till.AskAsync(way, "key"), till.AskAsync(way, "key"));
        Assert.Equal(1, await till.AskAsync(way, "key"));

        Assert.Equal((1, 1), (_provider.Charges, _provider.Starts));
    }

    [Fact]
    public async Task An_async_handler_does_not_run_on_a_stale_state()
    {
        var till = nodes.Start<Till>(_provider);
        await till.AskAsync("task");
        await nodes.Home.System.ActorOf(Props.Create(() => new Till(till.Id, new Provider())))
            .AskEntityAsync<string>("task", Patience.Limit);

        Assert.Equal("receipt 3", await till.AskAsync("task", "key"));
        Assert.Equal(2, _provider.Charges);
    }

    [Fact]
    public async Task Only_the_first_duplicate_restarts_an_entity_and_later_commands_keep_their_order()
    {
        var till = nodes.Start<Till>(_provider);
        for (var count = 0; count < 5; count++) await till.AskAsync("plain", "key");

        var answers = await Task.WhenAll(
            till.AskAsync("plain", "a"), till.AskAsync("plain"), till.AskAsync("task", "b"),
            till.AskAsync("plain", "c"));

        Assert.Equal(["receipt 2", "receipt 3", "receipt 4", "receipt 5"], answers);
        Assert.Equal((6, 2), (_provider.Charges, _provider.Starts));
    }

    [Theory]
    [InlineData("task", false), InlineData("task", true), InlineData("tell", false), InlineData("tell", true)]
    public async Task A_removal_during_a_payment_costs_neither_its_receipt_nor_a_second_charge(
        string way, bool isRemote)
    {
        var resent = new TaskCompletionSource();
        var removals = new Queue<Task>([Task.CompletedTask, new TaskCompletionSource().Task]);
        _provider.Payment = resent.Task;
        var till = nodes.Home.System.ActorOf(Props.Create(() => new Till($"{way}-{isRemote}", _provider)));
        var caller = isRemote ? nodes.Other : nodes.Home;
        var reached = await caller.ReachAsync(nodes.Home, till);
        var request = new EntityRequest(EntityValues.Of(caller.System), reached, way);

        var answer = await new RepeatedRequest(request, new("key"), removals.Dequeue, PauseForEver)
            .RunAsync(Patience.Limit, CancellationToken.None);

        Assert.Equal("receipt 1", answer);
        Assert.Equal("receipt 2", await reached.AskEntityAsync<string>("plain", Patience.Limit));
        Assert.Equal(2, _provider.Charges);

        Task PauseForEver(TimeSpan time, CancellationToken token)
        {
            resent.SetResult();
            return new TaskCompletionSource().Task;
        }
    }

    [Fact]
    public async Task A_caller_that_does_not_ask_for_the_mark_gets_the_plain_answer()
    {
        var till = nodes.Home.System.ActorOf(Props.Create(() => new Till("unmarked", _provider)));

        Assert.Equal("receipt 1", await till.Ask(new CommandWithId("key", "task"), Patience.Limit));
    }

    private sealed class Provider
    {
        public int Starts { get; set; }

        public int Charges { get; set; }

        public Task Payment { get; set; } = Task.CompletedTask;
    }

    private sealed class Till : PersistentEntity<int>
    {
        private readonly Provider _provider;

        public Till(string id, Provider provider) : base(id, 0)
        {
            _provider = provider;
            provider.Starts++;
            Command<string>(way => way == "plain", Charge);
            Command<string>(way => way == "async void", Pay);
            CommandAsync<string>(PayAsync);
        }

        protected override int Apply(int state, object stored) => state + 1;

        private async void Pay(string way) => await PayAsync(way);

        private async Task PayAsync(string way)
        {
            await _provider.Payment;
            Charge(way);
        }

        private void Charge(string way)
        {
            _provider.Charges++;
            if (way == "tell") StoreAll(["paid"], [], () => Sender.Tell($"receipt {State}", sender: null));
            else Store("paid", count => $"receipt {count}");
        }
    }
}
