using Akka.Actor;
using Akka.Persistence;
using Akka.TestKit;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>The application changes a reminder's message after it has handed over the change.</summary>
[Needs(Need.RealTime)]
public sealed class ChangedMessageTests : IClassFixture<RemindingSystem>
{
    private readonly Recipient _to = Recipient.Actor($"{Guid.NewGuid():N}");
    private readonly RemindingSystem _shared;
    private readonly RaftReminders _reminders;
    private readonly TestProbe _probe;

    public ChangedMessageTests(RemindingSystem shared)
    {
        _shared = shared;
        _probe = shared.CreateTestProbe();
        _reminders = RaftReminders.Get(shared.Sys);
        _reminders.Register(_to.Name, _probe);
    }

    [Fact]
    public async Task A_message_that_an_actor_fills_after_its_call_of_Persist_is_stored_as_it_was()
    {
        Persist(new Basket { Items = ["tea"] }, then: basket => basket.Items.Add("cup"));

        _probe.ExpectMsg("stored");
        Assert.Equal(["tea"], await ItemsAsync("k"));
    }

    [Fact]
    public async Task A_message_that_an_actor_empties_after_its_call_of_Persist_is_stored_as_it_was()
    {
        Persist(new Basket { Items = ["tea"] }, then: basket => basket.Items.Clear());

        _probe.ExpectMsg("stored");
        Assert.Equal(["tea"], await ItemsAsync("k"));
    }

    [Fact]
    public async Task A_message_that_a_sequence_fills_after_its_change_is_stored_as_it_was()
    {
        await _reminders.ApplyAsync(Changes());

        Assert.Equal(["tea"], await ItemsAsync("k"));

        IEnumerable<ReminderChange> Changes()
        {
            var basket = new Basket { Items = ["tea"] };
            yield return Schedule("k", basket);
            basket.Items.Add("cup");
        }
    }

    [Fact]
    public async Task A_sequence_can_use_one_object_for_several_messages_to_a_recipient()
    {
        var basket = new Basket();

        await _reminders.ApplyAsync(((string[])["tea", "cup"]).Select(item =>
        {
            basket.Items = [item];
            return Schedule(item, basket);
        }));

        Assert.Equal(["tea"], await ItemsAsync("tea"));
        Assert.Equal(["cup"], await ItemsAsync("cup"));
    }

    private ReminderChange Schedule(string key, Basket basket) =>
        ReminderChange.Schedule(_to, key, basket, TimeSpan.FromDays(1));

    private void Persist(Basket basket, Action<Basket> then) =>
        _shared.Sys.ActorOf(Props.Create<Writer>(_to.Name, _probe.Ref))
            .Tell(new Order(Schedule("k", basket), () => then(basket)));

    private async Task<List<string>> ItemsAsync(string key) =>
        ((Basket)(await _reminders.FindAsync(_to, key))!.Message).Items;

    private sealed record Order(ReminderChange Change, Action AfterPersist);

    private sealed class Basket
    {
        public List<string> Items { get; set; } = [];
    }

    private sealed class Writer(string id, IActorRef probe) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message)
        {
            var order = (Order)message;
            this.Persist("stored", [order.Change], stored => probe.Tell(stored));
            order.AfterPersist();
        }

        protected override void OnRecover(object message) => Unhandled(message);

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            probe.Tell(cause);
    }
}
