using RaftAkka.Cluster.Projections;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>A failed attempt leaves nothing behind, and its texts name the event.</summary>
public sealed class FailedAttemptTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private const string Odd = "a\n\u202Eb", Escaped = @"a\n\u202eb";

    private static readonly ProjectionOptions Skipping =
        new() { OnFailure = ProjectionFailure.Skip, Attempts = 2 };

    [Fact]
    public void Each_retry_and_the_event_after_a_skip_get_a_new_handler() => Tell(async story =>
    {
        story.OnDispose = _ => story.PassAsync(0.2);
        await story.WriteAsync("a", "first", "bad", "third", "fourth");

        await story.StartAsync((envelope, _) => FailIf(envelope.Event is "bad"), Skipping);

        Assert.Equal(
            ["1 gets first", "1 gets bad", "1 is disposed", "2 gets bad", "2 is disposed", "3 gets third",
                "3 gets fourth"],
            story.Steps);
        Assert.Equal(3, await story.CountAsync());
    });

    [Fact]
    public void A_scope_that_throws_is_named_and_costs_no_event() => Tell(async story =>
    {
        story.OnDispose = _ => throw new IOException("cannot close");
        await story.WriteAsync("a", "first", "bad", "third");

        await story.StartAsync((envelope, _) => FailIf(envelope.Event is "bad"), Skipping);

        Assert.Equal(["1 gets first", "1 gets bad", "2 gets bad", "3 gets third"], story.Steps);
        Assert.Contains(story.Warnings, line => line.Contains("dispose") && line.Contains("cannot close"));
    });

    [Fact]
    public void A_scope_that_hangs_is_left_behind() => Tell(async story =>
    {
        story.OnDispose = _ => new TaskCompletionSource().Task;
        await story.WriteAsync("a", "once");

        await story.StartAsync((_, _) => FailIf(story.Steps.Count == 1));
        await story.PassAsync(3);

        Assert.Equal(["1 gets once", "2 gets once"], story.Steps);
        Assert.Contains(story.Warnings, line => line.Contains("continues without"));
    });

    [Fact]
    public void A_constructor_that_throws_is_named_and_skips_nothing() => Tell(async story =>
    {
        story.OnCreate = _ => throw new InvalidOperationException("no such service");
        await story.WriteAsync("a", "first");
        await story.StartAsync((_, _) => Task.CompletedTask, Skipping);

        Assert.Matches("no handler for event 1 of \"a\".*no such service", await story.FailureAsync());

        story.OnCreate = _ => { };
        await story.PassAsync(2);
        var status = await story.StatusAsync();
        Assert.Equal((1, 0, 0), (status.Offset, status.Skipped, status.Failures.Count));
    });

    [Fact]
    public void An_event_that_has_succeeded_gets_all_attempts_again_after_a_reset() => Tell(async story =>
    {
        var calls = 0;
        await story.WriteAsync("a", "moody");
        await story.StartAsync((_, _) => FailIf(++calls % 2 == 1), Skipping);

        await story.Client.ResetAsync("p");
        await story.PassAsync(1);

        Assert.Equal((4, 0), (calls, (await story.StatusAsync()).Skipped));
    });

    [Fact]
    public void A_pause_and_a_skip_end_a_long_back_off() => Tell(async story =>
    {
        var hour = TimeSpan.FromHours(1);
        await story.WriteAsync("a", "bad", "second");
        await story.StartAsync(
            (envelope, _) => FailIf(envelope.Event is "bad"), new() { MinBackoff = hour, MaxBackoff = hour });

        Assert.True(await story.TryPauseAsync());
        await story.Client.ResumeAsync("p");
        await story.PassAsync(2);
        Assert.Equal("event 1 of \"a\" at offset 1: IOException: no database", await story.FailureAsync());
        Assert.Contains("'raftakka-journal projections skip p 1'", story.Log[^1].Text);
        await story.Client.SkipAsync("p", 1);
        await story.PassAsync(1.1);

        Assert.Equal(2, (await story.StatusAsync()).Offset);
    });

    [Fact]
    public void Ids_and_errors_stay_text() => Tell(async story =>
    {
        await story.WriteAsync(Odd, "first");

        await story.StartAsync((_, _) => throw new IOException("outer", new FormatException(Odd)));

        var (text, exception) = story.Log[0];
        Assert.All([text, exception!, await story.FailureAsync()], shown =>
        {
            Assert.Contains(Escaped, shown, StringComparison.Ordinal);
            Assert.DoesNotContain('\u202E', shown);
        });
        Assert.Matches($"(?s)IOException: outer.*{nameof(Ids_and_errors_stay_text)}", exception);
    });

    [Theory, InlineData("x"), InlineData("€"), InlineData("\u0001"), InlineData("😀")]
    public void A_long_id_and_a_long_error_leave_offset_and_cause(string letter) => Tell(async story =>
    {
        var many = string.Concat(Enumerable.Repeat(letter, 1000));
        await story.WriteAsync(many, "first");

        await story.StartAsync((_, _) => throw new IOException($"no database {many}{many}{many}"));

        Assert.Matches("at offset 1: IOException: no database .*…$", await story.FailureAsync());
    });

    private static Task FailIf(bool fails) =>
        fails ? throw new IOException("no database") : Task.CompletedTask;

    private void Tell(Func<ProjectionStory, Task> story) => ProjectionStory.Run(system, story);
}
