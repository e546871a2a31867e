using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.TestKit;
using Akka.Util;
using RaftAkka.Cluster.Reminders;
using RaftAkka.TestKit;

#pragma warning disable CS0618, CS0672 // Applications still use Akka's obsolete extractors.

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>A correct extractor gets its reminders. A wrong one is refused, or gets a warning.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReminderRouteTests(ShardingSystem shared) : IClassFixture<ShardingSystem>
{
    private static readonly Dictionary<string, Extractor> Routing = new()
    {
        ["hash"] = new(new Hashing()),
        ["hash of functions"] = new(HashCodeMessageExtractor.Create(4, IdOf, message => message)),
        ["hash that overrides the obsolete method"] = new(new HashingWithObsoleteMethod()),
        ["hash of a part of the id"] = new(new HashingFirstLetter()),
        ["decorated hash"] = new(new Decorator(new Decorator(new Hashing()))),
        ["hash that calls its base class"] = new(new HashingFirstLetterOfCapitals()),
        ["shard from the id"] = new(new ById()),
        ["shard from the id, with a trace of the hint"] = new(new Tracing()),
        ["hash that checks the hint"] = new(new HashingWithCheck()),
        ["hash that passes the hint to a function"] = new(new Delegating(new Hashing().ShardId)),
        ["one shard for all"] = new(new ByHint(_ => "all")),
        ["hint with envelopes that throws for others"] =
            new(new ByHint(message => OfEnvelope(message) ?? ShardOf(((Letter)message).Id))),
        ["hint with envelopes that hashes others"] = new(
            new ByHint(message => OfEnvelope(message) ?? OfLetter(message) ?? $"{message.GetHashCode()}")),
        ["hint with an unused rule for StartEntity"] = new(new ByHint(
            message => message is ShardRegion.StartEntity ? "old" : OfEnvelope(message) ?? OfOwn(message))),
        ["one shard for all, with an unused rule for StartEntity"] =
            new(new ByHint(message => OfStart(message) ?? "all")),
        ["pair with one shard"] = new(_ => "all", PassesReminders: true),
        ["hint with envelopes"] = new(new ByHint(message => OfEnvelope(message) ?? OfOwn(message))),
        ["hint with envelopes and a default"] =
            new(new ByHint(message => OfEnvelope(message) ?? OfOwn(message) ?? ShardOf("7"))),
        ["tenant from the reminder's message"] = new(new ByHint(message => message switch
        {
            ShardingEnvelope { Message: Reminder reminder } => TenantOf(reminder.Message),
            _ => TenantOf(message),
        })),
        ["pair with envelopes"] =
            new(message => OfEnvelope(message) ?? OfOwn(message), PassesReminders: true),
    };

    private static readonly Dictionary<string, Extractor> Misrouting = new()
    {
        ["hash that casts each message"] =
            new(HashCodeMessageExtractor.Create(4, IdOf, message => (Letter)message)),
        ["hash that drops unknown messages"] = new(new HashingOnlyLetters()),
        ["hash that prefers the tenant"] = new(new HashingTenant()),
        ["decorated hash that prefers the tenant"] = new(new Decorator(new HashingTenant())),
        ["envelopes by id, but own messages by tenant"] =
            new(new ByHint(message => OfEnvelope(message) ?? TenantOf(message))),
        ["hint returns null"] = new(new ByHint(OfOwn)),
        ["hint returns an empty shard"] = new(new ByHint(message => OfOwn(message) ?? "")),
        ["hint throws"] = new(new ByHint(message => OfOwn(message) ?? throw new NotSupportedException())),
        ["hint has a default shard"] = new(new ByHint(message => OfOwn(message) ?? "other")),
        ["hint hashes unknown messages"] =
            new(new ByHint(message => OfOwn(message) ?? $"other-{message.GetHashCode()}")),
        ["hint puts envelopes elsewhere"] =
            new(new ByHint(message => message is ShardingEnvelope ? "other" : OfOwn(message))),
        ["tenant with a default shard"] = new(new ByHint(message => TenantOf(message) ?? "other")),
        ["pair returns null"] = new(OfOwn, PassesReminders: true),
        ["pair throws"] = new(message => ShardOf(((Letter)message).Id), PassesReminders: true),
        ["pair has a default shard"] = new(message => OfOwn(message) ?? "other", PassesReminders: true),
        ["pair drops reminders"] = new(message => OfEnvelope(message) ?? OfOwn(message), false),
    };

    private static readonly string[] Ids = ["7", "a/b/", "$ü %2F*?", ".."];

    private readonly string _type = $"{Guid.NewGuid():N}";
    private readonly ConcurrentQueue<string> _starts = [];
    private readonly TestProbe _probe = shared.CreateTestProbe();
    private readonly RaftReminders _reminders = RaftReminders.Get(shared.Sys);
    private readonly JournalTestKit _kit = JournalTestKit.Get(shared.Sys);

    public static TheoryData<string> RoutingKinds => [.. Routing.Keys];

    public static TheoryData<string> MisroutingKinds => [.. Misrouting.Keys];

    [Theory, MemberData(nameof(RoutingKinds))]
    public async Task A_reminder_reaches_the_one_copy_of_its_entity(string kind)
    {
        var region = Start(Routing[kind]);
        foreach (var id in Ids)
        {
            await ScheduleAsync(id);
            await _kit.AdvanceAsync(TimeSpan.Zero);
            _probe.ExpectMsg<Reminder>().Acknowledge();

            Assert.Equal(_probe.LastSender, await AskAsync(region, id));
        }

        Assert.Equal(Ids, _starts);
    }

    [Fact]
    public async Task A_reminder_starts_a_remembered_entity()
    {
        Start(Routing["hash"], remembers: true);

        await ScheduleAsync("a/b");
        await _kit.AdvanceAsync(TimeSpan.Zero);

        _probe.ExpectMsg<Reminder>().Acknowledge();
        Assert.Equal(["a/b"], _starts);
    }

    [Theory, MemberData(nameof(MisroutingKinds))]
    public async Task A_wrong_route_is_refused_and_a_stored_reminder_waits(string kind)
    {
        // As a node without the region does.
        _reminders.RegisterEntities(_type, _probe);
        await ScheduleAsync("7", TimeSpan.FromSeconds(1));
        var region = Start(Misrouting[kind]);
        var entity = await AskAsync(region, "7");
        var log = shared.CreateTestProbe();
        shared.Sys.EventStream.Subscribe(log, typeof(Error));

        var refusal = await Assert.ThrowsAsync<ReminderRefusedException>(() => ScheduleAsync("8"));
        await _kit.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Contains("Nothing was stored", refusal.Message, StringComparison.Ordinal);
        Assert.Matches("Let the extractor .* (Reminder|ShardingEnvelope)", refusal.Message);
        Assert.Contains("stays pending", $"{log.ExpectMsg<Error>().Message}", StringComparison.Ordinal);
        Assert.Equal(entity, await AskAsync(region, "7"));
        Assert.Equal(["7"], _starts);
        Assert.True(await _reminders.CancelAsync(Recipient.Entity(_type, "7"), "k"));
    }

    [Theory]
    [InlineData("hint has a default shard"), InlineData("pair has a default shard")]
    public async Task A_default_shard_is_refused_if_the_extractor_knows_a_better_one_for_StartEntity(
        string kind)
    {
        Start(Misrouting[kind]);

        await Assert.ThrowsAsync<ReminderRefusedException>(() => ScheduleTextAsync("7"));
    }

    // The shard depends on the id's beginning or on the tenant. Nothing sends StartEntity.
    [Theory, InlineData(true), InlineData(false)]
    public async Task An_unused_rule_for_StartEntity_refuses_no_reminder(bool hasRuleForEnvelopes)
    {
        var byTenant = new ByHint(
            message => message is ShardingEnvelope ? "acme" : OfStart(message) ?? TenantOf(message));
        var region = Start(new(hasRuleForEnvelopes ? byTenant : new ByPrefix()));

        await ScheduleTextAsync("acme-7");
        await _kit.AdvanceAsync(TimeSpan.Zero);

        _probe.ExpectMsg<Reminder>().Acknowledge();
        Assert.Equal(_probe.LastSender, await AskAsync(region, "acme-7"));
    }

    // No trial can find the rule for the application's own messages.
    [Theory]
    [InlineData("hash that prefers the tenant"), InlineData("tenant with a default shard")]
    [InlineData("hint hashes unknown messages")]
    public async Task A_route_that_may_be_wrong_gets_its_reminders_and_one_warning(string kind)
    {
        Start(Misrouting[kind]);

        var warnings = await WarningsAsync(async () =>
        {
            await ScheduleTextAsync("7");
            await ScheduleTextAsync("8");
            await _kit.AdvanceAsync(TimeSpan.Zero);
            _probe.ExpectMsg<Reminder>().Acknowledge();
            _probe.ExpectMsg<Reminder>().Acknowledge();
        });

        Assert.Contains("a second time", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hash"), InlineData("hash of functions"), InlineData("hint with envelopes")]
    [InlineData("pair with envelopes")]
    public async Task A_sure_route_gets_no_warning(string kind)
    {
        Start(Routing[kind]);

        Assert.Empty(await WarningsAsync(() => ScheduleTextAsync("7", TimeSpan.FromDays(9))));
    }

    [Fact]
    public async Task A_proxy_only_warns_because_reminders_use_the_extractor_of_the_region()
    {
        _reminders.RegisterEntities(_type, _probe);
        await ClusterSharding.Get(shared.Sys).StartProxyAsync(_type, null!, new ByHint(OfOwn));

        var warnings = await WarningsAsync(async () =>
        {
            await ScheduleAsync("7", TimeSpan.FromDays(9));
            await ScheduleAsync("8", TimeSpan.FromDays(9));
        });

        Assert.Contains("gives no shard", Assert.Single(warnings), StringComparison.Ordinal);
    }

    // Otherwise an extractor that cannot take a Reminder would do no harm.
    [Fact]
    public async Task Akka_asks_the_extractor_for_the_message_in_an_envelope()
    {
        var asked = new TaskCompletionSource<object>();
        var extractor = HashCodeMessageExtractor.Create(4, IdOf, message => asked.TrySetResult(message));
        var region = Start(new(extractor));

        region.Tell(new ShardingEnvelope("7", "inner"), ActorRefs.NoSender);

        Assert.Equal("inner", await asked.Task.WaitAsync(Patience.Limit));
    }

    private static string? IdOf(object message) => (message as Letter)?.Id;

    private static string? TenantOf(object? message) => (message as Letter)?.Tenant;

    private static string ShardOf(string id) => $"{id.Length % 4}";

    private static string? OfEnvelope(object message) =>
        message is ShardingEnvelope envelope ? ShardOf(envelope.EntityId) : null;

    private static string? OfLetter(object message) => message is Letter letter ? ShardOf(letter.Id) : null;

    private static string? OfStart(object? message) =>
        message is ShardRegion.StartEntity start ? ShardOf(start.EntityId) : null;

    private static string? OfOwn(object message) => OfLetter(message) ?? OfStart(message);

    private static Task<IActorRef> AskAsync(IActorRef region, string id) =>
        region.Ask<IActorRef>(new Letter(id, "acme"), Patience.Limit);

    private Task ScheduleAsync(string id, TimeSpan delay = default) =>
        _reminders.ScheduleAsync(Recipient.Entity(_type, id), "k", new Letter(id, "acme"), delay);

    private Task ScheduleTextAsync(string id, TimeSpan delay = default) =>
        _reminders.ScheduleAsync(Recipient.Entity(_type, id), "k", "ring", delay);

    // The warnings about this test's extractor.
    private async Task<List<string>> WarningsAsync(Func<Task> act)
    {
        var log = shared.CreateTestProbe();
        shared.Sys.EventStream.Subscribe(log, typeof(Warning));
        await act();
        log.Ref.Tell("end");

        var lines = new List<string>();
        while (log.ExpectMsg<object>() is Warning warning) lines.Add($"{warning.Message}");
        return lines.FindAll(line => line.Contains(_type, StringComparison.Ordinal)
            && line.Contains("extractor", StringComparison.Ordinal));
    }

    private IActorRef Start(Extractor extractor, bool remembers = false)
    {
        var sharding = ClusterSharding.Get(shared.Sys);
        var settings = ClusterShardingSettings.Create(shared.Sys).WithRememberEntities(remembers);
        if (extractor.Whole is { } whole) return sharding.Start(_type, EntityProps, settings, whole);

        return sharding.Start(
            _type, EntityProps, settings,
            message => message switch
            {
                Letter letter => (letter.Id, message),
                Reminder reminder when extractor.PassesReminders => (reminder.Recipient.EntityId!, message),
                _ => Option<(string, object)>.None,
            },
            message => extractor.ShardOf!(message)!);

        Props EntityProps(string id) => Props.Create<Entity>(id, _starts, _probe.Ref);
    }

    private sealed record Letter(string Id, string Tenant);

    /// <summary>An <see cref="IMessageExtractor"/>, or the older pair of functions.</summary>
    private sealed record Extractor(Func<object, string?>? ShardOf, bool PassesReminders)
    {
        public Extractor(IMessageExtractor whole)
            : this(null, false) => Whole = whole;

        public IMessageExtractor? Whole { get; }
    }

    private sealed class Entity(string id, ConcurrentQueue<string> starts, IActorRef probe) : UntypedActor
    {
        protected override void PreStart() => starts.Enqueue(id);

        protected override void OnReceive(object message)
        {
            if (message is Reminder) probe.Tell(message);
            else Sender.Tell(Self);
        }
    }

    private class Hashing() : HashCodeMessageExtractor(4)
    {
        public override string? EntityId(object message) => IdOf(message);
    }

    private sealed class HashingWithObsoleteMethod : Hashing
    {
        public override string? ShardId(object message) => TenantOf(message);
    }

    private class HashingFirstLetter : Hashing
    {
        public override string ShardId(string entityId, object? messageHint = null) =>
            base.ShardId(entityId[..1], messageHint);
    }

    private sealed class HashingFirstLetterOfCapitals : HashingFirstLetter
    {
        public override string ShardId(string entityId, object? messageHint = null) =>
            base.ShardId(entityId.ToUpperInvariant(), messageHint);
    }

    private sealed class Decorator(IMessageExtractor inner) : IMessageExtractor
    {
        public string? EntityId(object message) => inner.EntityId(message);

        public object? EntityMessage(object message) => inner.EntityMessage(message);

        public string? ShardId(object message) => inner.ShardId(message);

        public string ShardId(string entityId, object? messageHint = null) =>
            inner.ShardId(entityId, messageHint);
    }

    private sealed class Tracing : Hashing
    {
        public override string ShardId(string entityId, object? messageHint = null)
        {
            Trace.WriteLine($"{messageHint?.GetType().Name} for {entityId}");
            return ShardOf(entityId);
        }
    }

    private sealed class HashingWithCheck : Hashing
    {
        public override string ShardId(string entityId, object? messageHint = null)
        {
            ArgumentNullException.ThrowIfNull(messageHint);
            return base.ShardId(entityId, messageHint);
        }
    }

    private sealed class Delegating(Func<string, object?, string> shardOf) : Hashing
    {
        public override string ShardId(string entityId, object? messageHint = null) =>
            shardOf(entityId, messageHint);
    }

    private sealed class HashingOnlyLetters : Hashing
    {
        public override object? EntityMessage(object message) => message as Letter;
    }

    private sealed class HashingTenant : Hashing
    {
        public override string ShardId(string entityId, object? messageHint = null) =>
            messageHint is Letter letter ? letter.Tenant : base.ShardId(entityId, messageHint);
    }

    private sealed class ByPrefix : Hashing
    {
        public override string ShardId(string entityId, object? messageHint = null) =>
            OfStart(messageHint) ?? entityId.Split('-')[0];
    }

    private sealed class ById : IMessageExtractor
    {
        public string? EntityId(object message) => IdOf(message);

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => throw new NotSupportedException();

        string IMessageExtractor.ShardId(string entityId, object? messageHint) => ShardOf(entityId);
    }

    private sealed class ByHint(Func<object, string?> shardOf) : IMessageExtractor
    {
        public string? EntityId(object message) => IdOf(message);

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => shardOf(message);

        public string ShardId(string entityId, object? messageHint = null) => ShardId(messageHint!)!;
    }
}
