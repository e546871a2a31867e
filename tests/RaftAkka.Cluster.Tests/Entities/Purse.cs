using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>Adds each number to a mutable state, unless the balance would fall below zero.</summary>
public sealed class Purse : PersistentEntity<List<int>>
{
    private readonly Way _way;

    public Purse(string id, Way way) : base(id, [])
    {
        _way = way;
        if (way == Way.OtherJournal) JournalPluginId = "akka.persistence.journal.inmem";
        if (way == Way.Pipes) Command<int>(amount => Task.Run(() => (long)amount).PipeTo(Self, Sender));
        if (way == Way.LosesSender) Command<int>(amount => Self.Tell((amount, Sender)));
        Command<(int Amount, IActorRef To)>(one => StoreAll([one.Amount], [], () => one.To.Tell(Balance)));
        Reminded<int>(fee =>
        {
            if (Balance >= fee) Store(-fee);
        });
        Command<int>(amount => way != Way.HasNoHandler || Balance + amount >= 0, Add);
        Command<long>(amount => Add((int)amount));
        CommandAsync<string>(text => text.Contains("erase", StringComparison.Ordinal), async text =>
        {
            if (text == "store, erase") Store(1);
            await RaftPersistence.Get(Context.System).EraseAsync(id);
            if (text == "erase, store") Store(1);
            else Answer("erased");
        });
        Command<string>(text =>
        {
            Answer(Balance);
            if (text == "list") Sender.Tell(-1);
            if (text == "stop") Context.Stop(Self);
        });
    }

    public enum Way
    {
        Plain, Throws, AnswersNo, HasNoHandler, Stops, Unconfirmed, Pipes, Twice, OtherJournal, LosesSender,
        StopsHalfWay,
    }

    protected override int SnapshotInterval => 2;

    protected override bool ConfirmsAnswers => _way != Way.Unconfirmed;

    private int Balance => State.Sum();

    protected override object AnswerForRepetition(object command) => Balance;

    protected override List<int> Apply(List<int> state, object stored)
    {
        state.Add((int)stored);
        return state;
    }

    private void Add(int amount)
    {
        if (Balance + amount < 0) Decline();
        else if (_way == Way.Twice && amount != 0) StoreAll([amount], [], () => Self.Forward(0));
        else if (_way == Way.StopsHalfWay) StoreAll([amount], [], ContinueAfterStop);
        else Store(amount, _ => Balance);
    }

    private void ContinueAfterStop()
    {
        Self.Forward(0);
        Context.Stop(Self);
    }

    private void Decline()
    {
        if (_way == Way.Throws) throw new InvalidOperationException("Too little.");
        if (_way == Way.AnswersNo) Answer("no");
        else RefuseCommand("Too little.");
        if (_way == Way.Stops) Context.Stop(Self);
    }
}
