using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>A handler that runs long is named, can be canceled, and cannot hold its worker.</summary>
[Needs(Need.RealTime)]
public sealed class HangingHandlerTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _released = new();
    private readonly List<ProjectionContext> _hanging = [];
    private TimeProvider _clock = TimeProvider.System;

    [Fact]
    public void A_long_handler_is_named_until_it_ends() => Tell(async story =>
    {
        await story.WriteAsync("a", "first", "hangs", "third");
        await story.StartAsync(IgnoreTheToken);
        await story.PassAsync(5);
        Assert.Empty(story.Warnings);

        await story.PassAsync(4);
        Assert.All([await story.FailureAsync(), Assert.Single(story.Warnings)], text =>
        {
            Assert.Matches("event 2 of \"a\" at offset 2 .*'raftakka-journal projections skip p 2'", text);
            Assert.DoesNotContain("retries", text);
        });
        Assert.Equal((1, 1), ((await story.StatusAsync()).Offset, await story.CountAsync()));

        _released.SetResult();
        await story.PassAsync(1);
        Assert.Empty((await story.StatusAsync()).Failures);
        Assert.Equal(3, await story.CountAsync());
        Assert.Equal(["1 gets first", "1 gets hangs", "1 gets third"], story.Steps);
    });

    [Fact]
    public void A_short_maximum_lag_names_it_sooner() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs");

        await story.StartAsync(IgnoreTheToken, new() { MaxLag = TimeSpan.FromSeconds(0.3) });

        Assert.Contains("event 1 of \"a\"", await story.FailureAsync());
    });

    [Theory, InlineData("pause"), InlineData("reset"), InlineData("remove"), InlineData("skip")]
    [InlineData("erase"), InlineData("successor")]
    public void The_end_of_a_claim_cancels_the_token_and_is_no_failure(string cause) => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs");
        await story.StartAsync(
            (_, context) => HeedTheToken(story, context),
            new() { OnFailure = ProjectionFailure.Skip, Attempts = 1 });

        await (cause switch
        {
            "pause" => story.ExecuteAsync(new PauseProjection(ProjectionStory.Name)),
            "reset" => story.Client.ResetAsync("p"),
            "remove" => story.ExecuteAsync(new RemoveProjection(ProjectionStory.Name)),
            "skip" => story.Client.SkipAsync("p", 1),
            "erase" => story.Client.Journal.EraseAsync("a"u8.ToArray(), default),
            _ => story.ExecuteAsync(new ClaimSlices(ProjectionStory.Name, 0, Token: 7, default)),
        });
        await story.PassAsync(1);

        Assert.True(_hanging[0].CancellationToken.IsCancellationRequested);
        Assert.Contains("1 is disposed", story.Steps);
        Assert.Empty(story.Warnings);
    });

    [Fact]
    public void After_a_skip_the_worker_continues_without_a_deaf_handler() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs", "second");
        await story.StartAsync(IgnoreTheToken);

        await story.Client.SkipAsync("p", 1);
        await story.PassAsync(4);

        Assert.Equal(["1 gets hangs", "2 gets second"], story.Steps);
        Assert.Matches("continues without .*event 1 of \"a\"", Assert.Single(story.Warnings));
        Assert.Throws<InvalidOperationException>(() => _hanging[0].Add("count", 1));

        // The worker has no events left, and the pause must wait all the same.
        Assert.False(await story.TryPauseAsync());
        _released.SetResult();
        Assert.True(await story.TryPauseAsync());
        Assert.Contains("1 is disposed", story.Steps);
        Assert.Equal(1, await story.CountAsync());
    });

    [Fact]
    public void A_pause_fails_beside_a_deaf_handler_and_a_resume_continues() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs");
        await story.StartAsync(IgnoreTheTokenOnce);

        Assert.False(await story.TryPauseAsync());
        await story.Client.ResetAsync("p");
        Assert.False(await story.TryPauseAsync());
        await story.Client.ResumeAsync("p");
        await story.PassAsync(2);

        Assert.Equal(1, await story.CountAsync());
    });

    [Theory, InlineData("skip"), InlineData("reset"), InlineData("erase"), InlineData("delete")]
    public void A_pause_still_fails_when_the_event_of_a_deaf_handler_is_gone(string cause) =>
        Tell(async story =>
        {
            await story.WriteAsync("a", "hangs");
            await story.StartAsync(IgnoreTheToken);
            Assert.False(await story.TryPauseAsync());

            await (cause switch
            {
                "skip" => story.Client.SkipAsync("p", 1),
                "reset" => story.Client.ResetAsync("p", long.MaxValue),
                "erase" => story.Client.Journal.EraseAsync("a"u8.ToArray(), default),
                _ => story.ExecuteAsync(new DeleteEvents("a"u8.ToArray(), 1)),
            });

            Assert.False(await story.TryPauseAsync());
            _released.SetResult();
            Assert.True(await story.TryPauseAsync());
        });

    [Fact]
    public void A_pause_right_after_a_skip_waits_for_the_handler() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs");
        await story.StartAsync(IgnoreTheToken);

        await story.Client.SkipAsync("p", 1);

        await Assert.ThrowsAsync<TimeoutException>(() => story.Client.PauseAsync("p", TimeSpan.Zero));
        _released.SetResult();
        Assert.True(await story.TryPauseAsync());
    });

    [Fact]
    public void A_skip_frees_a_worker_whose_retries_have_all_ignored_their_token() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs", "second");
        await story.StartAsync(IgnoreTheToken, new() { HandlerTimeout = Second });
        await story.PassAsync(90);
        Assert.Matches("no handler for event 1 .* 8 canceled handlers", await story.FailureAsync());

        await story.Client.SkipAsync("p", 1);
        await story.PassAsync(2);

        Assert.Equal((8, 1), (_hanging.Count, await story.CountAsync()));
    });

    [Fact]
    public void A_callback_of_the_token_that_throws_is_named() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs");
        await story.StartAsync((_, context) =>
        {
            context.CancellationToken.Register(() => throw new IOException("cannot abort"));
            return HeedTheToken(story, context);
        });

        Assert.True(await story.TryPauseAsync());

        Assert.Contains("cannot abort", Assert.Single(story.Warnings));
        Assert.Equal(["1 gets hangs", "1 is disposed"], story.Steps);
    });

    [Fact]
    public void A_predecessor_leaves_a_slow_handler_alone() => Tell(async story =>
    {
        await story.StartAsync((_, context) => story.PassAsync(30, context.CancellationToken));
        await story.StartAsync((_, context) => story.PassAsync(30, context.CancellationToken));

        await story.WriteAsync("a", "first", "second");
        await story.PassAsync(62);

        Assert.Equal(2, await story.CountAsync());
        Assert.Equal(2, story.Steps.Count(step => step.Contains("gets")));
    });

    [Fact]
    public void A_predecessor_takes_over_from_a_worker_that_has_died_in_its_handler() => Tell(async story =>
    {
        using var crash = new CancellationTokenSource(TimeSpan.FromSeconds(20), story.User.Clock);
        await story.StartAsync((_, _) => Task.CompletedTask);
        var plan = story.PlanOf((_, context) => HeedTheToken(story, context));
        _ = new ProjectionWorker(plan, 0).RunAsync(crash.Token);
        await story.PassAsync(1);

        await story.WriteAsync("a", "hangs");
        await story.PassAsync(31);

        Assert.Equal(1, await story.CountAsync());
    });

    [Fact]
    public void The_time_limit_fails_an_attempt_and_counts_for_each_event() => Tell(async story =>
    {
        await story.WriteAsync("a", 0.1, 0.1, 0.1, 100.0, 0.1);

        await story.StartAsync(
            (envelope, context) => story.PassAsync((double)envelope.Event, context.CancellationToken),
            new() { HandlerTimeout = TimeSpan.FromSeconds(0.15), OnFailure = ProjectionFailure.Skip });
        await story.PassAsync(1);

        var skipped = Assert.Single(await story.Client.GetSkippedAsync("p").ToListAsync());
        Assert.Matches("^4 TimeoutException: .*HandlerTimeout", $"{skipped.Offset} {skipped.Error}");
        Assert.Equal(3, story.Steps.Count(step => step.EndsWith("gets 100", StringComparison.Ordinal)));
        Assert.Equal(4, await story.CountAsync());
    });

    [Fact]
    public void A_worker_abandons_only_some_handlers_and_then_waits_visibly() => Tell(async story =>
    {
        await story.WriteAsync("a", [.. Enumerable.Repeat("hangs", 34)]);
        await story.StartAsync(
            IgnoreTheToken,
            new() { HandlerTimeout = Second, OnFailure = ProjectionFailure.Skip, Attempts = 1 });
        await story.PassAsync(120);

        Assert.Equal(RunningHandlers.AbandonedMax, _hanging.Count);
        Assert.Matches("no handler for event 33 .* 32 canceled handlers", await story.FailureAsync());

        _released.SetResult();
        await story.PassAsync(11);
        Assert.Equal((2, 32), (await story.CountAsync(), (await story.StatusAsync()).Skipped));
        Assert.All(Enumerable.Range(1, 32), number => Assert.Contains($"{number} is disposed", story.Steps));
    });

    [Fact]
    public void A_pause_waits_for_a_deaf_handler_whose_retry_has_succeeded() => Tell(async story =>
    {
        await story.WriteAsync("a", "hangs");
        await story.StartAsync(IgnoreTheTokenOnce, new() { HandlerTimeout = Second });
        await story.PassAsync(3);
        Assert.Equal(1, await story.CountAsync());

        Assert.False(await story.TryPauseAsync());
    });

    private Task IgnoreTheTokenOnce(EventEnvelope envelope, ProjectionContext context) =>
        _hanging is [] ? IgnoreTheToken(envelope, context) : Task.CompletedTask;

    private Task IgnoreTheToken(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is not "hangs") return Task.CompletedTask;

        _hanging.Add(context);

        // Only the first that awaits a task continues on the simulator's thread, so each gets its own.
        return _released.Task.WaitAsync(TimeSpan.FromDays(1), _clock);
    }

    private Task HeedTheToken(ProjectionStory story, ProjectionContext context)
    {
        _hanging.Add(context);
        return story.PassAsync(100_000, context.CancellationToken);
    }

    private void Tell(Func<ProjectionStory, Task> tell) => ProjectionStory.Run(system, story =>
    {
        _clock = story.User.Clock;
        return tell(story);
    });
}
