using Manual;
using RaftAkka.Client;
using RaftAkka.KeyValue.Recipes;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Locks, read-write locks and semaphores.</summary>
public sealed class DistributedLockTests : RecipeStory
{
    [Fact]
    public Task Callers_get_a_lock_in_their_order_with_growing_tokens() => Tell(async () =>
    {
        var first = await Ann.Lock("a").AcquireAsync();
        var (second, third) = (Bob.Lock("a").AcquireAsync(), Ann.Lock("a").AcquireAsync());
        Pass(seconds: 60);
        AssertWaiting(second, third);

        await first.DisposeAsync();
        AssertWaiting(third);
        await (await second).DisposeAsync();

        Assert.Equal((1, 2, 3), (first.Token, (await second).Token, (await third).Token));
    });

    [Fact]
    public Task A_caller_that_leaves_the_line_does_not_pass_on_the_lock() => Tell(async () =>
    {
        using var giveUp = new CancellationTokenSource();
        var holder = await Ann.Lock("a").AcquireAsync();
        var (leaving, last) = (Bob.Lock("a").AcquireAsync(giveUp.Token), Bob.Lock("a").AcquireAsync());

        giveUp.Cancel();
        await Assert.ThrowsAsync<OperationCanceledException>(() => leaving);
        AssertWaiting(last);

        await holder.DisposeAsync();
        Assert.True((await last).IsHeld);
    });

    [Fact]
    public Task A_holder_that_is_cut_off_learns_of_its_loss_before_the_next_one_begins() => Tell(async () =>
    {
        var holder = await Ann.Lock("a").AcquireAsync();
        var next = Bob.Lock("a").AcquireAsync();

        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 9);
        Assert.True(holder.Lost.IsCancellationRequested);
        AssertWaiting(next);

        Pass(seconds: 2);
        Assert.True((await next).IsHeld);
    });

    [Fact]
    public Task The_guard_refuses_the_write_of_a_former_holder() => Tell(async () =>
    {
        var slow = new TaskCompletionSource<string>();
        var former = new Billing(Client, Ann).RunAsync(_ => slow.Task, default);
        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 11);
        Assert.True(await new Billing(Client, Bob).RunAsync(_ => Task.FromResult("new"), default));

        slow.SetResult("old");

        Assert.False(await former);
        Assert.Equal("new", Store.Get("bill")!.ValueText);
    });

    [Fact]
    public Task A_caller_whose_place_has_expired_joins_the_line_again() => Tell(async () =>
    {
        var holder = await Bob.Lock("a").AcquireAsync();
        var (waiting, later) = (Ann.Lock("a").AcquireAsync(), Bob.Lock("a").AcquireAsync());

        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 60);
        AnnsNetwork.IsCutOff = false;
        Pass(seconds: 1);
        await holder.DisposeAsync();
        AssertWaiting(waiting);

        await (await later).DisposeAsync();
        Assert.True((await waiting).IsHeld);
    });

    [Fact]
    public Task A_caller_keeps_its_place_through_an_outage_of_the_cluster() => Tell(async () =>
    {
        await Ann.Lock("a").AcquireAsync();
        var waiting = Ann.Lock("a").AcquireAsync();

        AnnsNetwork.IsCutOff = true;
        PassWithoutLeader(seconds: 60);
        AnnsNetwork.IsCutOff = false;
        Pass(seconds: 9);
        AssertWaiting(waiting);   // The former holder's key has not expired yet.

        Pass(seconds: 2);
        Assert.Equal((true, 2), ((await waiting).IsHeld, (await waiting).Token));
    });

    [Fact]
    public Task A_wait_ends_with_its_coordinator_also_during_an_outage() => Tell(async () =>
    {
        await Bob.Lock("a").AcquireAsync();
        var waiting = Ann.Lock("a").AcquireAsync();
        AnnsNetwork.IsCutOff = true;
        Pass(seconds: 60);

        await Ann.DisposeAsync();

        await Assert.ThrowsAsync<HoldLostException>(() => waiting);
    });

    [Fact]
    public Task A_caller_that_never_reaches_the_cluster_fails() => Tell(async () =>
    {
        AnnsNetwork.IsCutOff = true;

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => Ann.Lock("a").AcquireAsync());
    });

    [Fact]
    public Task A_long_line_of_one_coordinator_needs_one_watch() => Tell(async () =>
    {
        var holder = await Bob.Lock("a").AcquireAsync();
        var readers = Enumerable.Range(0, 20).Select(_ => Ann.ReadWriteLock("a").Read.AcquireAsync()).ToList();
        Assert.Equal(1, Store.Machine.Counters.Watches);

        await holder.DisposeAsync();

        AssertWaiting(Bob.Lock("a").AcquireAsync());
        Assert.All(readers, reader => Assert.True(reader.IsCompletedSuccessfully));
    });

    [Fact]
    public Task A_release_of_a_semaphore_wakes_few_of_many_waiters() => Tell(async () =>
    {
        var semaphore = Ann.Semaphore("a", permits: 2);
        var callers = Enumerable.Range(0, 200).Select(_ => semaphore.AcquireAsync()).ToList();
        var before = AnnsNetwork.Queries;

        await (await callers[1]).DisposeAsync();

        Assert.True((await callers[2]).IsHeld);
        AssertWaiting(callers[3]);
        Assert.InRange(AnnsNetwork.Queries - before, 1, 3);
    });

    [Fact]
    public Task A_caller_whose_key_was_deleted_does_not_get_the_lock() => Tell(async () =>
    {
        await Bob.Lock("a").AcquireAsync();
        var waiting = Ann.Lock("a").AcquireAsync();

        Store.Run(new Transaction { Then = [Operation.Delete(KeyRange.All)] });

        await Assert.ThrowsAsync<HoldLostException>(() => waiting);
    });

    [Fact]
    public Task A_call_with_an_unknown_outcome_does_not_block_the_lock() => Tell(async () =>
    {
        // The first answer is that of the grant.
        AnnsNetwork.BeforeNextAnswer = () => AnnsNetwork.BeforeNextAnswer = () => throw new OutcomeUnknownException("Lost.");

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => Ann.Lock("a").TryAcquireAsync());

        Assert.NotNull(await Bob.Lock("a").TryAcquireAsync());
    });

    [Fact]
    public Task A_failed_try_and_a_disposed_coordinator_leave_nothing_behind() => Tell(async () =>
    {
        await Ann.Lock("a").AcquireAsync();

        Assert.Null(await Bob.Lock("a").TryAcquireAsync());
        await Ann.DisposeAsync();

        Assert.Empty(Store.List("").Entries);
        Assert.Empty(await Client.ListLeasesPageAsync());
    });

    [Fact]
    public Task A_lock_works_without_history() => Tell(async () =>
    {
        await Client.ConfigureAsync(new KeyValueSettings { HistoryBytesMax = 0 });
        var holder = await Ann.Lock("a").AcquireAsync();
        var next = Bob.Lock("a").AcquireAsync();

        await holder.DisposeAsync();

        Assert.True((await next).IsHeld);
    });

    [Fact]
    public Task A_lock_is_independent_of_names_that_begin_with_its_own() => Tell(async () =>
    {
        await Ann.Lock("a/b").AcquireAsync();

        Assert.StartsWith("a#lock/write/", (await Bob.Lock("a").AcquireAsync()).Key, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => Bob.Lock("a#lock/b"));
    });

    [Fact]
    public Task Readers_share_a_lock_but_do_not_overtake_a_writer() => Tell(async () =>
    {
        var shared = Ann.ReadWriteLock("a");
        var (first, second) = (await shared.Read.AcquireAsync(), await shared.Read.AcquireAsync());
        var (writer, lateReader) = (shared.Write.AcquireAsync(), shared.Read.AcquireAsync());

        await second.DisposeAsync();
        AssertWaiting(writer, lateReader);

        await first.DisposeAsync();
        AssertWaiting(lateReader);

        await (await writer).DisposeAsync();
        Assert.True((await lateReader).IsHeld);
    });

    [Theory, InlineData(0), InlineData(1)]
    public Task Any_holder_of_a_semaphore_makes_room_for_one_caller(int leaving) => Tell(async () =>
    {
        var semaphore = Ann.Semaphore("a", permits: 2);
        Hold[] holders = [await semaphore.AcquireAsync(), await semaphore.AcquireAsync()];
        var (third, fourth) = (semaphore.AcquireAsync(), semaphore.AcquireAsync());
        AssertWaiting(third, fourth);

        await holders[leaving].DisposeAsync();

        Assert.True((await third).IsHeld);
        AssertWaiting(fourth);
    });

    [Fact]
    public Task A_semaphore_refuses_a_caller_with_another_number_of_permits() => Tell(async () =>
    {
        await Ann.Semaphore("a", permits: 1).AcquireAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => Bob.Semaphore("a", permits: 2).AcquireAsync());
    });
}
