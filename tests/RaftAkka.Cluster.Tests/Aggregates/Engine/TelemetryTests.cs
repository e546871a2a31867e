using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

internal sealed record Repeat : ICommand;

internal sealed record GetTraceId : ICommand<string>;

internal sealed class TracedCart : Cart
{
    public TracedCart()
    {
        Handle<Repeat>((_, repeat) => ScheduleReminder("next", repeat, TimeSpan.Zero));
        HandleMessage<Repeat>((_, repeat) => ScheduleReminder("next", repeat, TimeSpan.Zero));
        Handle<GetTraceId, string>((_, _) => Answer($"{Activity.Current?.TraceId}"));
    }
}

/// <summary>Listeners concern the whole process, so these tests run alone.</summary>
[Collection(nameof(TelemetryTests))]
[CollectionDefinition(nameof(TelemetryTests), DisableParallelization = true)]
public sealed class TelemetryTests : CopyTest
{
    private readonly ConcurrentQueue<Activity> _ended = new();

    [Fact]
    public void A_hanging_handler_has_one_ended_span_which_its_warning_names()
    {
        using var listener = Listen();
        Start<PayingCart>();
        _ = Send(new Pay("tea"));

        Pass(seconds: 11);

        var span = Ended("handle cart Pay").Single();
        Assert.Matches($"{span.TraceId}", Services.Warnings.FindRecent(LogId.AggregateHandlerHangs));
        Do(() => Provider.Calls[0].End.SetCanceled());
        Assert.Matches("has not ended within 10 s", Ended("handle cart Pay").Single().StatusDescription);
        Assert.Equal("timeout", span.GetTagItem("error.type"));
    }

    [Fact]
    public void A_failed_command_or_message_names_the_trace_that_has_its_exception()
    {
        using var listener = Listen();

        Fails(Send(new Err(Mistake.Throws)), AggregateFailure.Faulted);
        Execute(new Give("bob", "bad"));
        Notify(Pending());

        var (command, message) = (Ended("handle cart Err").Single(), Ended("handle cart Gift").Single());
        Assert.All([command, message], span => Assert.Equal("exception", span.Events.Single().Name));
        Assert.Matches($"{command.TraceId}", Services.Warnings.FindRecent(LogId.AggregateHandlerFailed));
        Assert.Matches(
            $"retry cart/bob '.*{Ended("cart Give").Single().TraceId}",
            End(Services.FailingMessages.FindPendingAsync(default)));
    }

    [Fact]
    public void Only_a_failed_span_has_the_type_of_its_error()
    {
        using var listener = Listen();

        End(Send(new Add("tea")));
        Fails(Send(new Err(Mistake.Throws)), AggregateFailure.Faulted);

        var thrown = Ended("handle cart Err").Single().Events.Single().Tags.ToDictionary()["exception.type"];
        Assert.Equal(
            ["cart Err: faulted", $"handle cart Err: {thrown}"],
            _ended.Where(span => span.GetTagItem("error.type") is not null)
                .Select(span => $"{span.DisplayName}: {span.GetTagItem("error.type")}").Order());
    }

    [Fact]
    public void Each_span_names_the_class_of_its_aggregate_and_the_type_of_its_request()
    {
        using var listener = Listen();

        Execute(new Give("bob", "tea"));
        AssertNames("command", "cart Give", "wait", "read", "handle cart Give", "write");
        Notify(Pending());
        AssertNames("message", "wait", "read", "handle cart Gift", "write");
        ItemsOf();
        AssertNames("query", "cart GetItems", "wait", "read", "handle cart GetItems");

        void AssertNames(string type, params string[] names)
        {
            Assert.All(names, name => Assert.Equal(("cart", type), Ended(name).Select(span =>
                (span.GetTagItem("raft.aggregate"), span.GetTagItem("raft.request.type"))).First()));
            _ended.Clear();
        }
    }

    [Fact]
    public void The_aggregates_in_memory_are_an_up_down_counter_and_the_gauge_of_0_7_0()
    {
        Services.Metrics.ObserveLive(() => 3);
        var measured = new List<string>();
        using var meters = new MeterListener();
        meters.InstrumentPublished = (metric, own) =>
        {
            if (metric.Name is "raft.aggregate.count" or "raft.aggregate.live")
                own.EnableMeasurementEvents(metric);
        };
        meters.SetMeasurementEventCallback<int>(
            (metric, count, _, _) => measured.Add($"{metric.Name} {metric.GetType().Name} {count}"));
        meters.Start();

        meters.RecordObservableInstruments();
        Services.Metrics.StopObserving();

        Assert.Contains("raft.aggregate.count ObservableUpDownCounter`1 3", measured);
        Assert.Contains("raft.aggregate.live ObservableGauge`1 3", measured);
    }

    [Fact]
    public void No_span_and_no_warning_has_a_header()
    {
        using var listener = Listen();
        Headers = () => new() { ["secret-name"] = "secret-value" };

        Execute(new Give("bob", "bad"));
        Notify(Pending());
        Fails(Send(new Err(Mistake.Throws)), AggregateFailure.Faulted);
        Headers = () => new() { ["secret-name"] = string.Concat(Enumerable.Repeat("secret", 200)) };
        Fails(Send(new Add("tea")), AggregateFailure.Invalid);
        Headers = () => throw new FormatException("The tenant 'secret' is no number.");
        Fails(Send(new AddAll([])), AggregateFailure.Faulted);

        var texts = _ended.SelectMany(span => span.TagObjects.Concat(span.Events.SelectMany(one => one.Tags))
            .Select(tag => $"{tag}").Append($"{span.DisplayName} {span.StatusDescription}"));
        Assert.Equal(2, Log.Lines.Count);
        Assert.Equal(ActivityStatusCode.Error, Ended("cart Add").Single().Status);
        Assert.DoesNotMatch("secret", string.Join('\n', texts.Concat(Log.Lines)));
    }

    [Fact]
    public void A_failed_load_fails_the_read_of_a_command_and_of_a_query()
    {
        End(Send(new Add("poison")));
        Start<LoudCart>();
        using var listener = Listen();

        Fails(Send(new Add("tea")), AggregateFailure.Faulted);
        Assert.Throws<AggregateCallException>(() => ItemsOf());

        Assert.Equal(2, Ended("read").Count(span => span.Status == ActivityStatusCode.Error));
    }

    [Fact]
    public void The_load_for_a_message_is_a_read_in_its_trace()
    {
        using var listener = Listen();
        Execute(new Give("bob", "tea"));
        Pass(seconds: 1);
        var load = Link.HoldReplyToNext<ReadOutcomes>();
        Notify(Pending());
        Pass(seconds: 2);

        Do(load);

        var sender = Ended("handle cart Give").Single().SpanId;
        Assert.Equal(Seconds(2), Ended("read").Single(span => span.ParentSpanId == sender).Duration);
    }

    [Fact]
    public void A_call_that_its_caller_cancels_has_an_outcome_of_its_own()
    {
        using var listener = Listen();
        using var stop = new CancellationTokenSource();
        var call = Caller.CallAsync<int>(InputKind.Command, "ann", new Add("tea"), null, stop.Token);

        stop.Cancel();

        Assert.Throws<CallCanceledException>(() => End(call));
        Assert.Equal("canceled", Ended("cart Add").Single().GetTagItem("raft.outcome"));
    }

    [Fact]
    public void Each_reminder_of_a_chain_has_its_own_trace_with_a_link_to_the_one_before()
    {
        using var listener = Listen();
        StartTracedCart();

        Execute(new Repeat());
        Notify(Pending());
        Notify(Pending());

        var (handlers, roots) = (Ended("handle cart Repeat"), Ended("cart reminder"));
        Assert.Equal(3, handlers.DistinctBy(span => span.TraceId).Count());
        Assert.Equal(roots.Select(root => root.SpanId), handlers[1..].Select(span => span.ParentSpanId));
        Assert.Equal(
            handlers[..2].Select(span => span.SpanId),
            roots.Select(root => root.Links.Single().Context.SpanId));
    }

    [Fact]
    public void An_unsampled_trace_reaches_the_handler_and_is_not_stored()
    {
        using var listener = Listen();
        StartTracedCart();
        var request = new Activity("request").Start();
        var call = Send(new GetTraceId());
        Execute(new Give("bob", "tea"), id: "cy", request);

        Assert.Equal($"{request.TraceId}", End(call));
        Assert.Empty(StoredTrace());
    }

    [Fact]
    public void A_write_without_a_trace_begins_none()
    {
        var write = RequestEncoder.Encode(
            new StoreDecisions("cart-ann"u8.ToArray(), 0, 0, default) { KnownOffset = 0, Retention = 1 });

        Assert.IsType<StoreDecisions>(RequestDecoder.Decode(write));
        Assert.False(TraceRoots.Contains(new ClientCall(ClientCallKind.Command, write, Seconds(1))));
    }

    [Fact]
    public void The_calls_of_a_shared_step_belong_to_a_sampled_trace()
    {
        using var listener = Listen();
        var sampled = NewTrace(ActivityTraceFlags.Recorded);

        using var write = Spans.Start(
            "write", "cart", [new Command(sampled), new Command(NewTrace(ActivityTraceFlags.None))]);

        Assert.Equal(sampled.TraceId, Activity.Current?.TraceId);
    }

    [Theory]
    [InlineData(false, 0), InlineData(true, 57)]
    public void A_message_of_a_sampled_request_stores_its_trace_only_with_a_listener(bool listens, int bytes)
    {
        using var listener = listens ? Listen() : null;
        var request = new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();

        Execute(new Give("bob", "tea"), id: "cy", request);

        Assert.Equal(bytes, StoredTrace().Length);
    }

    [Fact, Needs(Need.Machine)]
    public void Without_a_listener_spans_and_metrics_allocate_nothing()
    {
        Command[] commands = [new(NewTrace(ActivityTraceFlags.Recorded))];
        Observe();
        var before = GC.GetAllocatedBytesForCurrentThread();

        Observe();

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);

        void Observe()
        {
            using var spans = Spans.Start("write", "cart", commands);
            Spans.Decode(Spans.Encode(default));
            Services.Metrics.OnCall(InputKind.Command, "done", default);
            Services.Metrics.OnWait(InputKind.Command, default);
            Services.Metrics.OnMessage(failure: null);
            Services.Metrics.OnLoad();
        }
    }

    [Fact]
    public void A_listener_that_throws_fails_no_command_and_no_message()
    {
        using var spans = Listen();
        spans.ActivityStopped = _ => throw new IOException("No collector.");
        spans.ExceptionRecorder = (_, _, ref _) => throw new IOException("No collector.");
        using var meters = new MeterListener();
        meters.InstrumentPublished = (metric, own) =>
        {
            if (metric.Meter.Name == RaftTelemetry.MeterName) own.EnableMeasurementEvents(metric);
        };
        meters.SetMeasurementEventCallback<long>((_, _, _, _) => throw new IOException("No collector."));
        meters.SetMeasurementEventCallback<double>((_, _, _, _) => throw new IOException("No collector."));
        meters.Start();

        Execute(new Give("bob", "tea"));
        Notify(Pending());

        Assert.Equal(["tea"], ItemsOf("bob"));
        Fails(Send(new Err(Mistake.Throws)), AggregateFailure.Faulted, "It fails.");
    }

    [Fact]
    public void A_command_that_is_decided_twice_has_one_wait_and_a_span_for_each_write()
    {
        using var listener = Listen();
        Pass(seconds: 1);
        var load = Link.HoldReplyToNext<ReadOutcomes>();
        var call = Send(new Add("tea"));
        Pass(seconds: 0.5);
        Journal.Apply(new AdvanceId(Ann, To: 1));
        Link.BeforeNext<FindSnapshot>(() => Journal.NextFailure = new NotPermittedException("No."));

        Do(load);

        Fails(call, AggregateFailure.Faulted);
        Assert.Equal(Seconds(0.5), Ended("wait").Single().Duration);
        Assert.Equal(
            [ActivityStatusCode.Unset, ActivityStatusCode.Error], Ended("write").Select(span => span.Status));
    }

    [Fact]
    public void Loads_waits_and_messages_are_measured()
    {
        using var spans = Listen();
        var measured = new List<string>();
        using var meters = new MeterListener();
        meters.InstrumentPublished = (metric, own) =>
        {
            if (metric.Name.Split('.') is ["raft", "aggregate", "loads" or "messages" or "wait", ..])
                own.EnableMeasurementEvents(metric);
        };
        meters.SetMeasurementEventCallback<long>((_, _, tags, _) => measured.Add($"{tags[^1].Value}"));
        meters.SetMeasurementEventCallback<double>((_, wait, _, _) => measured.Add($"{wait} s"));
        Array.ForEach(["tea", "bad"], item => Execute(new Give("bob", item)));
        Pass(seconds: 1);
        meters.Start();

        Notify(Pending());

        Assert.Equal(["cart", "0 s", "0 s", "done", "faulted"], measured);
        Assert.Equal(ActivityKind.Server, Ended("handle cart Give")[0].Kind);
        Assert.Equal(ActivityKind.Consumer, Ended("handle cart Gift")[0].Kind);
    }

    [Fact]
    public void A_query_that_a_copy_answers_has_the_spans_and_metrics_of_one_at_the_home()
    {
        AddEach("a");
        var measured = new List<string>();
        using var meters = new MeterListener
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.Name.StartsWith("raft.aggregate.", StringComparison.Ordinal))
                    own.EnableMeasurementEvents(instrument);
            },
        };
        meters.SetMeasurementEventCallback<double>((metric, _, _, _) => measured.Add(metric.Name));
        meters.SetMeasurementEventCallback<long>((metric, _, _, _) => measured.Add(metric.Name));
        meters.Start();
        FromCopy();
        using var listener = Listen();

        FromCopy();

        var call = Ended("cart GetItems").Single();
        Assert.Equal(
            ["read", "wait", "handle cart GetItems"],
            _ended.Where(span => span.ParentSpanId == call.SpanId).Select(span => span.DisplayName));
        Assert.Equal(
            ["loads", "wait.duration", "call.duration", "wait.duration", "call.duration"],
            measured.Select(name => name["raft.aggregate.".Length..]));
    }

    private static ActivityContext NewTrace(ActivityTraceFlags flags) =>
        new(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), flags, isRemote: true);

    // The handler runs on this thread, where it must not find the caller's activity.
    private void Execute(ICommand command, string id, Activity request)
    {
        var call = Caller.CallAsync<NoAnswer>(InputKind.Command, id, command, key: null, default);
        request.Dispose();
        End(call);
    }

    private void StartTracedCart()
    {
        Start<TracedCart>();
        var calls = new CallTable(Services.Scheduler);
        Caller = new AggregateCaller(
            Services, calls, new DirectRouter(request => Shard.Receive(request, calls.OnReply)));
    }

    private byte[] StoredTrace() =>
        End(Journal.Client.QueryAsync(new ReadMessages(Pending()[0].Name(), 1), default)).Single().Trace;

    private List<Activity> Ended(string name) => [.. _ended.Where(span => span.DisplayName == name)];

    // It samples as OpenTelemetry does by default.
    private ActivityListener Listen()
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.ActivitySourceName,
            Sample = (ref span) => span.Parent switch
            {
                var parent when parent == default => ActivitySamplingResult.AllDataAndRecorded,
                { TraceFlags: var flags } when flags.HasFlag(ActivityTraceFlags.Recorded) =>
                    ActivitySamplingResult.AllDataAndRecorded,
                { IsRemote: true } => ActivitySamplingResult.PropagationData,
                _ => ActivitySamplingResult.None,
            },
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private sealed record Command(ActivityContext Trace) : ITracedRequest
    {
        public InputKind Kind => InputKind.Command;
    }
}
