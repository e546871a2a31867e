using System.Reflection;
using Akka.Configuration;
using Akka.Coordination;

namespace RaftAkka.Coordination.Tests.Contract;

/// <summary>The cases that any <see cref="Lease"/> must pass. Each gets two new owners, and a store without their leases.</summary>
/// <param name="ann">The owner that the faults hit.</param>
/// <param name="bob">Her rival.</param>
/// <param name="time">The real or simulated time.</param>
/// <param name="tolerance">How late a timer or an answer may be. Nothing may be early.</param>
internal sealed class LeaseContract(ILeaseOwner ann, ILeaseOwner bob, TimeProvider time, TimeSpan tolerance)
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(10);

    private readonly Lease _anns = LeaseOf(ann, "ann");
    private readonly Lease _bobs = LeaseOf(bob, "bob");
    private readonly TaskCompletionSource<Exception> _loss = new();
    private int _losses;

    public static IEnumerable<string> Cases => typeof(LeaseContract)
        .GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly).Select(method => method.Name);

    internal Task RunAsync(string name) => (Task)typeof(LeaseContract).GetMethod(name)!.Invoke(this, null)!;

    public async Task A_free_lease_is_acquired()
    {
        Assert.False(_anns.CheckLease());

        Assert.True(await _anns.Acquire());

        Assert.True(_anns.CheckLease());
    }

    public async Task A_lease_that_another_owner_holds_is_refused()
    {
        await AnnAcquiresAsync();

        Assert.False(await _bobs.Acquire());

        Assert.Equal((true, false), (_anns.CheckLease(), _bobs.CheckLease()));
    }

    public async Task The_holder_acquires_again_and_keeps_its_token()
    {
        var token = await AnnAcquiresAsync();

        Assert.Equal(token, await AnnAcquiresAsync());
    }

    public async Task One_of_twenty_contenders_wins()
    {
        var leases = Enumerable.Range(0, 20).Select(number => LeaseOf(number % 2 == 0 ? ann : bob, $"owner {number}")).ToList();

        var results = await Task.WhenAll(leases.Select(lease => lease.Acquire()));

        Assert.Single(results, won => won);
        Assert.Equal(results, leases.Select(lease => lease.CheckLease()));
    }

    public async Task A_released_lease_is_free_at_once_and_not_reported_as_lost()
    {
        var token = await AnnAcquiresAsync();

        Assert.True(await _anns.Release());

        Assert.False(_anns.CheckLease());
        Assert.True(await _bobs.Acquire());
        Assert.True(bob.TokenOf(_bobs) > token);
        Assert.Equal(0, _losses);
    }

    public async Task A_release_undoes_an_acquire_that_is_still_in_flight()
    {
        ann.IsCutOff = true;
        var (acquired, released) = (_anns.Acquire(), _anns.Release());
        ann.IsCutOff = false;
        await released;

        Assert.False(await acquired);   // After true, Akka would start a singleton without its lease.
        Assert.False(_anns.CheckLease());
        Assert.True(await _bobs.Acquire());
    }

    public async Task A_stranger_cannot_release_a_lease_even_under_the_holders_name()
    {
        await AnnAcquiresAsync();

        await _bobs.Release();
        await LeaseOf(bob, "ann").Release();

        Assert.False(await _bobs.Acquire());
        Assert.True(_anns.CheckLease());
    }

    public async Task A_lease_expires_while_its_holder_is_paused()
    {
        await AnnAcquiresAsync();

        ann.IsPaused = true;
        await TakeOverAsync(_bobs);
        Assert.False(_anns.CheckLease());   // No timer has told her.

        ann.IsPaused = false;
        await LossAsync();
        await _anns.Release();
        Assert.False(await _anns.Acquire());
        Assert.Equal(1, _losses);
    }

    public async Task A_partitioned_holder_learns_of_its_loss_before_another_owner_gets_the_lease()
    {
        var started = time.GetTimestamp();
        var token = await AnnAcquiresAsync();

        ann.IsCutOff = true;
        var takeover = TakeOverAsync(_bobs);
        await LossAsync();
        Assert.Equal((false, false), (_anns.CheckLease(), _bobs.CheckLease()));
        Assert.True(time.GetElapsedTime(started) >= TimeToLive * 0.9, "The lease was surrendered early.");
        Assert.True(_anns.Release().IsCompleted, "A shard blocks a thread until the release of its lost lease ends.");

        await takeover;
        ann.IsCutOff = false;
        await _bobs.Release();
        Assert.True(await AnnAcquiresAsync() > token);
    }

    public async Task A_lease_outlasts_an_outage_during_a_renewal()
    {
        var token = await AnnAcquiresAsync();

        ann.IsCutOff = true;
        await PassAsync(TimeToLive * 0.4);
        ann.IsCutOff = false;
        await PassAsync(TimeToLive * 0.7);

        Assert.False(await _bobs.Acquire());
        Assert.Equal((token, 0), (ann.TokenOf(_anns), _losses));
    }

    public async Task An_unreachable_store_makes_calls_throw_in_time()
    {
        await AnnAcquiresAsync();

        ann.IsCutOff = true;
        var (started, acquire, release) = (time.GetTimestamp(), LeaseOf(ann, "ann", "free").Acquire(), _anns.Release());

        Assert.False(_anns.CheckLease());
        await Assert.ThrowsAnyAsync<LeaseException>(() => acquire);
        await Assert.ThrowsAnyAsync<LeaseException>(() => release);
        Assert.InRange(time.GetElapsedTime(started), OperationTimeout * 0.9, OperationTimeout + tolerance);
    }

    public async Task The_lease_of_a_crashed_owner_is_free_after_its_timeout_and_not_before()
    {
        var started = time.GetTimestamp();
        await AnnAcquiresAsync();

        (ann.IsPaused, ann.IsCutOff) = (true, true);
        var crashed = time.GetElapsedTime(started);

        // A restart has the same owner name, but cannot know that the old process is dead.
        await TakeOverAsync(LeaseOf(bob, "ann"));
        Assert.InRange(time.GetElapsedTime(started), TimeToLive, crashed + TimeToLive + tolerance);
    }

    public async Task A_thousand_leases_are_renewed_together()
    {
        var names = Enumerable.Range(0, 1000).Select(number => $"shard-{number}").ToList();
        var leases = names.ConvertAll(name => LeaseOf(ann, "ann", name));
        Assert.All(await Task.WhenAll(leases.Select(lease => lease.Acquire())), Assert.True);
        var before = ann.Writes;

        await PassAsync(TimeToLive * 1.1);

        Assert.InRange(ann.Writes - before, 1, 5);
        Assert.All(leases, lease => Assert.True(lease.CheckLease()));
        Assert.All(await Task.WhenAll(names.Select(name => LeaseOf(bob, "bob", name).Acquire())), Assert.False);
    }

    public async Task Different_names_are_different_leases_whatever_their_characters()
    {
        var every = string.Concat(Enumerable.Range(0, char.MaxValue + 1).Select(code => (char)code));
        string[] names =
        [
            "", "app-singleton-akka://app/user/a", "\u00e9", "e\u0301", "\ud800", "\ud801", "\ufffd", every + "1", every + "2",
            .. every[..128].Select(character => $"{character}"),
        ];

        Assert.All(await Task.WhenAll(names.Select(name => LeaseOf(ann, "app@[::1]:4053", name).Acquire())), Assert.True);
        Assert.All(await Task.WhenAll(names.Select(name => LeaseOf(bob, "bob", name).Acquire())), Assert.False);
    }

    private static Lease LeaseOf(ILeaseOwner owner, string ownerName, string name = "lease") =>
        owner.Create(new LeaseSettings(name, ownerName, new TimeoutSettings(TimeToLive / 3, TimeToLive, OperationTimeout), Config.Empty));

    private async Task<long> AnnAcquiresAsync()
    {
        Assert.True(await _anns.Acquire(cause =>
        {
            Interlocked.Increment(ref _losses);
            _loss.TrySetResult(cause);
        }));
        return ann.TokenOf(_anns);
    }

    private async Task LossAsync() => Assert.IsAssignableFrom<LeaseException>(await _loss.Task);

    private async Task TakeOverAsync(Lease lease)
    {
        while (!await lease.Acquire()) await PassAsync(TimeToLive / 100);
    }

    // A lease makes promises about time, so some cases need the time itself to pass.
    private async Task PassAsync(TimeSpan duration)
    {
        var passed = new TaskCompletionSource();
        using var timer = time.CreateTimer(_ => passed.SetResult(), null, duration, Timeout.InfiniteTimeSpan);
        await passed.Task;
    }
}
