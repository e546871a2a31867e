using RaftAkka.Log;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Healing;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>Which failures a node survives, and what its next start may reuse.</summary>
public sealed class HealerTests : IDisposable
{
    private static readonly FoundDamage LogDamage = new(DamageKind.InvalidBytes, "byte 7 is damaged.");
    private static readonly IOException NoFiles = new("Too many open files");

    private readonly OperatorLog _lines = new();
    private readonly SnapshotStore _store = new(() => throw new InvalidOperationException("It has no disk."));
    private readonly Healer _healer;
    private readonly NodeCondition _node;

    public HealerTests()
    {
        _healer = HealerThat(heals: true);
        _node = new(TimeSpan.FromDays(1), IsRunning: true, HasBeenReady: true, HasStateOnDisk: true, _store);
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void An_unknown_failure_stops_the_node() =>
        Assert.Null(_healer.OnFailure(new IOException("The disk is gone."), _node));

    [Theory, InlineData(true), InlineData(false)]
    public void A_lack_of_file_descriptors_restarts_a_state_on_disk_and_marks_no_damage(bool isRunning)
    {
        var restart = _healer.OnFailure(NoFiles, _node with { IsRunning = isRunning });

        Assert.False(restart!.IsMachineUsed);
        Assert.Null(_store.Damage);
        Assert.Equal(isRunning ? 1 : 0, _lines.With("No data is lost").Length);
        Assert.Null(_healer.OnFailure(NoFiles, _node with { HasStateOnDisk = false }));
    }

    [Fact]
    public void A_damaged_state_gets_a_new_machine_and_stops_the_node_if_nobody_can_replace_it()
    {
        var damage = StateDamage("7.sst");

        Assert.True(_healer.OnFailure(damage, _node)!.IsMachineUsed);
        Assert.Same(damage, _store.Damage);
        Assert.Single(_lines.With("its state is damaged"));

        Assert.Null(_healer.OnFailure(damage, _node));
    }

    [Fact]
    public void A_failure_during_a_restart_marks_no_further_damage()
    {
        Assert.NotNull(_healer.OnFailure(StateDamage("7.sst"), _node with { IsRunning = false }));

        Assert.Null(_store.Damage);
    }

    [Fact]
    public void Without_healing_any_damage_stops_the_node()
    {
        var healer = HealerThat(heals: false);

        Assert.Null(healer.OnFailure(StateDamage("7.sst"), _node));
        Assert.Null(healer.OnGiveUp(new GiveUpLog(LogDamage), _node));
    }

    [Theory, InlineData(59, true), InlineData(60, false)]
    public void Damage_to_an_unknown_file_costs_the_checkpoints_only_if_it_repeats(int minutes, bool counts)
    {
        _healer.OnFailure(StateDamage(file: ""), _node);
        Assert.Null(_store.Damage);

        var later = _node with { Now = _node.Now + TimeSpan.FromMinutes(minutes) };
        _healer.OnFailure(StateDamage(file: ""), later);

        Assert.Equal(counts, _store.Damage is not null);
    }

    [Fact]
    public void A_state_that_the_scrub_gives_up_is_damaged()
    {
        var damage = StateDamage("7.sst");

        Assert.True(_healer.OnGiveUp(new GiveUpState(damage), _node).IsMachineUsed);

        Assert.Same(damage, _store.Damage);
    }

    [Fact]
    public void A_damaged_log_is_read_again_after_a_pause_and_then_given_up_at_once()
    {
        var failure = new UnusableLogException("The node stops.") { Damage = LogDamage };

        Assert.Equal(TimeSpan.FromMilliseconds(50), _healer.OnFailure(failure, _node)!.Delay);
        Assert.Equal(TimeSpan.Zero, _healer.OnGiveUp(new GiveUpLog(LogDamage), _node)!.Delay);

        Assert.Collection(
            _lines.Written,
            line => Assert.Matches("Reading it again", line),
            line => Assert.Matches("asks the cluster for a new identity", line));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_damage_of_a_state_is_forgotten_only_with_a_new_disk(bool hasNewDisk)
    {
        var (damage, id) = (StateDamage("7.sst"), new ServerId("sam.gen2"));
        _healer.OnFailure(damage, _node);

        _healer.OnRestartAs(new RestartAs(id, hasNewDisk ? new DiskId(12) : null), _node);

        Assert.Equal(id, _healer.Identity.Settings.Server);
        Assert.Equal(hasNewDisk, _store.Damage is null);
        Assert.Equal(hasNewDisk, _healer.OnFailure(damage, _node) is not null);
    }

    private static StorageException StateDamage(string file) =>
        new("A table is damaged.") { IsDamage = true, DamagedFile = file };

    private Healer HealerThat(bool heals) => new(
        new NodeIdentity(
            new ServerFixture().Server.Settings with { Heals = heals },
            () => Task.FromResult<IReadOnlyList<string>>([]), book: null, ServerRules.Default),
        _lines);
}
