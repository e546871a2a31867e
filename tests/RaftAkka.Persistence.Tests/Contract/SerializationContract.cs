using Akka.Persistence;
using Akka.Persistence.Fsm;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>Events and snapshots pass through Akka's serializers and event adapters.</summary>
public abstract class SerializationContract(Plugin plugin)
{
    private readonly PluginCalls _calls = new(plugin.System);
    private readonly string _id = PluginCalls.NewName();

    [Fact]
    public async Task A_serializer_gets_the_stored_type() =>
        Assert.All(await StoreAsync(new ByType("a")), read => Assert.Equal(new ByType("a as ByType"), read));

    [Fact]
    public async Task A_serializer_gets_its_own_manifest() => Assert.All(
        await StoreAsync(new ByManifest("a")), read => Assert.Equal(new ByManifest("a as version 2"), read));

    [Fact]
    public async Task A_serializer_can_write_and_read_an_actor()
    {
        var payload = new WithActor(new Probe(plugin.System).Ref);

        Assert.All(await StoreAsync(payload), read => Assert.Equal(payload, read));
    }

    [Fact]
    public async Task A_class_without_a_binding_uses_the_default_serializer() =>
        Assert.All(await StoreAsync(new Plain("é ✓", 7)), read => Assert.Equal(new Plain("é ✓", 7), read));

    [Fact]
    public async Task The_event_of_a_state_change_returns() => Assert.All(
        await StoreAsync(new PersistentFSM.StateChangeEvent("open", TimeSpan.FromSeconds(90))), read =>
        {
            var change = Assert.IsType<PersistentFSM.StateChangeEvent>(read);
            Assert.Equal(("open", TimeSpan.FromSeconds(90)), (change.StateIdentifier, change.Timeout));
        });

    [Fact]
    public async Task The_snapshot_of_a_finite_state_machine_returns()
    {
        var snapshot = new PersistentFSM.PersistentFSMSnapshot<string>("open", "data", TimeSpan.FromDays(2));

        Assert.All(await StoreAsync(snapshot), read => Assert.Equal(snapshot, read));
    }

    [Theory, InlineData(0), InlineData(3)]
    public async Task The_snapshot_of_unconfirmed_deliveries_returns(int deliveries)
    {
        var path = new Probe(plugin.System).Ref.Path;
        var snapshot = new AtLeastOnceDeliverySnapshot(
            9, [.. Enumerable.Range(1, deliveries)
                .Select(number => new UnconfirmedDelivery(number, path, "text"))]);

        Assert.All(await StoreAsync(snapshot), read => Assert.Equal(snapshot, read));
    }

    [Fact]
    public async Task An_event_adapter_reads_one_event_as_several()
    {
        await _calls.WriteAsync(_id, 1, new Sentence("one two", PluginCalls.NewName()));

        Assert.Equal("1:one 1:two of 1", $"{await _calls.ReplayAsync(_id)}");
    }

    [SkippableFact]
    public async Task An_event_adapter_gets_its_manifest_back()
    {
        plugin.SkipIfIt(Differs.InManifestsOfAdapters);
        await _calls.WriteAsync(_id, 1, new Sentence("MANIFEST", PluginCalls.NewName()));

        Assert.Equal("1:words of 1", $"{await _calls.ReplayAsync(_id)}");
    }

    // What returns from the journal, and from the snapshot store.
    private async Task<object[]> StoreAsync(object payload)
    {
        await _calls.WriteAsync(_id, 1, payload);
        await _calls.SaveAsync(_id, 1, payload);
        var snapshot = await _calls.LoadAsync(_id, SnapshotSelectionCriteria.Latest);
        return [Assert.Single((await _calls.ReplayAsync(_id)).Events).Payload, snapshot!.Snapshot];
    }

    private sealed record Plain(string Text, int Number);
}
