using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Entities.Generated;

/// <param name="Id">The entity's id, and its persistence id.</param>
/// <param name="SnapshotInterval">Its interval.</param>
/// <param name="Tried">The tokens that have had their first attempt, in any release.</param>
/// <param name="Weight">Its release's weight.</param>
internal sealed record LedgerSetup(
    string Id, int SnapshotInterval, ConcurrentDictionary<string, bool> Tried, int Weight = 1)
{
    public const string Region = "ledgers";
}

/// <summary>An entity whose commands and messages say which code handles them.</summary>
internal abstract class Ledger<TBook> : PersistentEntity<TBook>
    where TBook : IBook
{
    private readonly LedgerSetup _setup;

    protected Ledger(LedgerSetup setup, TBook empty) : base(setup.Id, empty)
    {
        _setup = setup;
        Recover<RecoveryCompleted>(_ => Become(Behaviour));
    }

    protected override int SnapshotInterval => _setup.SnapshotInterval;

    protected override int StateVersion => _setup.Weight;

    protected abstract TBook Add(TBook book, string line, int switches);

    protected override TBook Apply(TBook state, object stored)
    {
        var next = Add(state, $"{LastSequenceNr}:{((LedgerEvent)stored).Token}", stored is Switched ? 1 : 0);
        return stored is Unappliable ? throw new FormatException("Unappliable.") : next;
    }

    private static async Task<Post> LookUpAsync(Post post)
    {
        await TwoNodes.CallServiceAsync();
        return post with { Route = Route.Direct };
    }

    private void Behaviour()
    {
        var switches = State.CountSwitches();
        Reminded<Letter>(letter => OnLetterAsync(letter, switches));
        Command<Describe>(_ => Answer($"{State.Derive()} {string.Join(' ', State.ListLines())}"));
        Command<Judge>(_ => Answer(Outcome.Fail("no")));
        CommandAsync<Post>(post => post.Route == Route.Awaits, async post => OnPost(await LookUpAsync(post)));
        Command<Post>(post => post.Route == Route.Piped, post => LookUpAsync(post).PipeTo(Self, Sender));
        Command<Post>(post => post.Route == Route.Stashed && IsFirstAttempt(post.Token), _ => PutOff());
        Command<Post>(OnPost);
    }

    private bool IsFirstAttempt(string token) => _setup.Tried.TryAdd(token, true);

    private void PutOff()
    {
        Stash.Stash();
        Stash.UnstashAll();
    }

    private void OnPost(Post post)
    {
        try
        {
            if (post.Fault == CommandFault.HandlerThrows) throw new HttpRequestException("Down.");
            if (post.Fault == CommandFault.Refused) RefuseCommand("No.");
            else StoreAll(EventsOf(post), ChangesOf(post), CallbackOf(post));
        }
        catch (FormatException) when (post.Fault == CommandFault.ApplyThrowsAndIsCaught)
        {
            RefuseCommand("Invalid.");
        }
    }

    private static IEnumerable<LedgerEvent> EventsOf(Post post)
    {
        yield return post.SwitchesBehaviour ? new Switched(post.Token) : new Posted(post.Token);
        for (var count = 1; count < post.Events; count++) yield return new Posted(post.Token);
        if (post.Fault is CommandFault.ApplyThrows or CommandFault.ApplyThrowsAndIsCaught)
            yield return new Unappliable(post.Token);
        if (post.Fault == CommandFault.WriteFails) yield return new Unwritable(post.Token);
    }

    private IEnumerable<ReminderChange> ChangesOf(Post post)
    {
        if (post.Letter is { } one) yield return Send(Recipient.Entity(LedgerSetup.Region, one.To), one);
        if (post.Fault == CommandFault.WriteRejected) yield return ToUnknownRegion();
    }

    private ReminderChange ToUnknownRegion() => Send(Recipient.Entity("unknown", "1"), "hello");

    private Action CallbackOf(Post post) =>
        post.CallbackAwaits ? async () => OnStored(await LookUpAsync(post)) : () => OnStored(post);

    private void OnStored(Post post)
    {
        if (post.Fault == CommandFault.CallbackThrows) throw new HttpRequestException("Down.");
        if (post.SwitchesBehaviour) Become(Behaviour);
        Answer(State);
    }

    private async Task OnLetterAsync(Letter letter, int switches)
    {
        var fault = IsFirstAttempt(letter.Token) ? letter.Fault : MessageFault.None;
        if (letter.Awaits) await TwoNodes.CallServiceAsync();
        switch (fault)
        {
            case MessageFault.ThrowsBeforeStore:
                throw new HttpRequestException("Down.");
            case MessageFault.ThrowsAfterStore:
                Store(new Posted(letter.Token));
                await TwoNodes.CallServiceAsync();
                throw new HttpRequestException("Down.");
            case MessageFault.ApplyThrows:
                Store(new Unappliable(letter.Token));
                break;
            case MessageFault.WriteRejected:
                Store(new Posted(letter.Token), ToUnknownRegion());
                break;
            case MessageFault.Stashed:
                PutOff();
                break;
            default:
                Store(new Received(letter.Token, switches));
                break;
        }
    }
}

/// <summary>An adapter's exception fails the write, and Akka then stops the entity.</summary>
internal sealed class FailingAdapter : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => throw new IOException("The write has failed.");
}
