using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Protocol;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests.Leadership;

/// <summary>When a leader service runs, with a lease of 1 s and a stop timeout of 2 s.</summary>
public sealed class LeaderRunnerTests : IAsyncDisposable
{
    private static readonly LeaderTimes Times = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2));
    private static readonly ServerId Own = new("n1");

    private readonly ManualClock _clock = new();
    private readonly LeaderFeed _feed = new();
    private readonly Server _server = new();
    private readonly Service _service = new();
    private readonly Lines _log = new();
    private readonly CancellationTokenSource _application = new();
    private readonly Task _running;

    public LeaderRunnerTests()
    {
        Leads(term: 5, Own);
        _running = new LeaderRunner(
            _feed, _server, Times, _clock, _service.RunAsync, new LeaderServiceLog(_log, "reports")).RunAsync(_application.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _application.CancelAsync();
        _service.MayStop();
        await _running;
        _application.Dispose();
    }

    // The old leader's service may run for a lease after its last confirmation, and then take 2 s to stop.
    [Fact]
    public async Task A_new_leader_waits_until_the_service_of_the_one_before_has_certainly_stopped()
    {
        Assert.Equal(TimeSpan.FromMilliseconds(3300), _clock.NextTimer);

        _clock.Advance(TimeSpan.FromMilliseconds(3300));

        Assert.Equal(1, await _service.StartsAsync());
    }

    [Fact]
    public async Task A_leader_that_no_majority_confirms_stops_its_service_a_lease_after_the_claim()
    {
        await StartAsync();
        _clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.False(_service.Token.IsCancellationRequested);

        _clock.Advance(TimeSpan.FromMilliseconds(1));

        Assert.True(_service.Token.IsCancellationRequested);
    }

    // On the timer's thread, the exception would end the process.
    [Fact]
    public async Task An_exception_in_a_callback_of_the_service_does_not_reach_the_clock()
    {
        await StartAsync();
        var called = new TaskCompletionSource();
        _service.Token.Register(() =>
        {
            called.SetResult();
            throw new InvalidOperationException("the service's connection is broken");
        });

        _clock.Advance(TimeSpan.FromSeconds(1));

        await called.Task;
    }

    [Fact]
    public async Task A_confirmation_extends_the_run_by_a_lease_from_its_question_not_from_its_answer()
    {
        await StartAsync();
        _clock.Advance(Times.RenewalInterval);
        var answer = await _server.Questions.Reader.ReadAsync();
        _clock.Advance(TimeSpan.FromMilliseconds(300));

        answer.SetResult(true);
        await _clock.TimerAsync(TimeSpan.FromMilliseconds(700));

        _clock.Advance(TimeSpan.FromMilliseconds(699));
        Assert.False(_service.Token.IsCancellationRequested);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_service.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task A_leader_that_learns_of_another_one_stops_at_once_and_starts_again_only_as_the_leader()
    {
        await StartAsync();

        Leads(term: 6, new ServerId("n2"));
        await _service.IsToldToStopAsync();
        _service.MayStop();
        Leads(term: 7, Own);

        await _clock.TimerAsync(Times.StartDelay);
        _clock.Advance(Times.StartDelay);
        Assert.Equal(2, await _service.StartsAsync());
    }

    [Fact]
    public async Task A_service_that_fails_runs_again_with_a_greater_token()
    {
        await StartAsync();

        _service.Fails(new InvalidDataException("no paper"));

        await _clock.TimerAsync(LeaderTimes.RestartDelay);
        _clock.Advance(LeaderTimes.RestartDelay);
        Assert.Equal(2, await _service.StartsAsync());
        Assert.Single(_log.All, line =>
            line.StartsWith("Error", StringComparison.Ordinal) && line.Contains("no paper", StringComparison.Ordinal));
    }

    // A timeout of an HTTP client is a canceled task, too.
    [Fact]
    public async Task The_log_has_the_reason_of_a_service_that_was_canceled_by_something_else()
    {
        await StartAsync();

        _service.Fails(new TaskCanceledException("the printer did not answer"));

        await _clock.TimerAsync(LeaderTimes.RestartDelay);
        Assert.Single(_log.All, line => line.Contains("the printer did not answer", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_log_has_the_failure_of_a_service_that_was_told_to_stop()
    {
        await StartAsync();
        Leads(term: 6, new ServerId("n2"));
        await _service.IsToldToStopAsync();

        _service.Fails(new InvalidDataException("the last page is lost"));

        await _application.CancelAsync();
        await _running;
        Assert.Single(_log.All, line => line.Contains("the last page is lost", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_service_that_does_not_stop_in_time_is_reported_and_never_runs_twice()
    {
        await StartAsync();
        _clock.Advance(Times.Lease);
        await _clock.TimerAsync(Times.StopTimeout);

        _clock.Advance(Times.StopTimeout);

        Assert.Contains("still runs 2 s after", await _log.CriticalAsync(), StringComparison.Ordinal);
        Assert.Null(_clock.NextTimer);   // Only the end of the service lets anything happen.
    }

    [Fact]
    public async Task Without_a_majority_a_leader_tries_again_to_claim_its_place()
    {
        _server.HasMajority = false;
        _clock.Advance(Times.StartDelay);
        await _server.Claims.Reader.ReadAsync();
        await _clock.TimerAsync(Times.RenewalInterval);

        _server.HasMajority = true;
        _clock.Advance(Times.RenewalInterval);

        Assert.Equal(1, await _service.StartsAsync());
    }

    [Fact]
    public async Task After_a_claim_that_outlasts_the_lease_a_confirmation_starts_the_service()
    {
        var sync = new TaskCompletionSource();
        _server.Sync = sync.Task;
        _clock.Advance(Times.StartDelay);
        await _server.Claims.Reader.ReadAsync();
        _clock.Advance(2 * Times.Lease);
        sync.SetResult();

        (await _server.Questions.Reader.ReadAsync()).SetResult(true);

        Assert.Equal(1, await _service.StartsAsync());
    }

    private async Task StartAsync()
    {
        _clock.Advance(Times.StartDelay);
        await _service.StartsAsync();
        await _server.Claims.Reader.ReadAsync();
    }

    private void Leads(long term, ServerId leader) => _feed.Add(new RaftLeaderChanged(Own, new Term(term), leader));

    private sealed class Server : ILeadershipProof
    {
        private long _index;

        public bool HasMajority { get; set; } = true;

        public Channel<bool> Claims { get; } = Channel.CreateUnbounded<bool>();

        /// <summary>The questions whether this server leads, which the test answers.</summary>
        public Channel<TaskCompletionSource<bool>> Questions { get; } = Channel.CreateUnbounded<TaskCompletionSource<bool>>();

        /// <summary>A claim ends with this task.</summary>
        public Task Sync { get; set; } = Task.CompletedTask;

        public async Task<long?> ClaimAsync(TimeSpan timeout, CancellationToken cancellationToken)
        {
            Claims.Writer.TryWrite(HasMajority);
            await Sync;
            return HasMajority ? ++_index : null;
        }

        public async Task<bool> ConfirmAsync(TimeSpan timeout, CancellationToken cancellationToken)
        {
            var answer = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            Questions.Writer.TryWrite(answer);
            using var canceled = cancellationToken.Register(() => answer.TrySetResult(false));
            return await answer.Task;
        }
    }

    private sealed class Service
    {
        private readonly Channel<long> _starts = Channel.CreateUnbounded<long>();
        private TaskCompletionSource _end = new();

        public CancellationToken Token { get; private set; }

        public async Task RunAsync(long fencingToken, CancellationToken stopping)
        {
            _end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Token = stopping;
            _starts.Writer.TryWrite(fencingToken);
            await _end.Task;
        }

        public ValueTask<long> StartsAsync() => _starts.Reader.ReadAsync();

        public async Task IsToldToStopAsync()
        {
            var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var registration = Token.Register(() => told.TrySetResult());
            await told.Task;
        }

        public void MayStop() => _end.TrySetResult();

        public void Fails(Exception why) => _end.TrySetException(why);
    }

    private sealed class Lines : ILogger
    {
        private readonly TaskCompletionSource<string> _critical = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<string> All { get; } = [];

        public Task<string> CriticalAsync() => _critical.Task;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var line = $"{logLevel}: {formatter(state, exception)} {exception?.Message}";
            lock (All) All.Add(line);
            if (logLevel == LogLevel.Critical) _critical.TrySetResult(line);
        }
    }
}
