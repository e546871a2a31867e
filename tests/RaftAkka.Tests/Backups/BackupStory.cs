using Akka.Actor;
using Akka.Event;
using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Server.Cast;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Backups;

/// <summary>
/// The surroundings of one part of a server's backups. The clock starts at second 100 of the sample target.
/// A piece is due every 5 s, a listing every 60 s, and a full backup every 1,000 s.
/// </summary>
public abstract class BackupStory : StillTestKit
{
    private protected static readonly RaftNodeSettings Settings = new()
    {
        Cluster = SampleBackups.Cluster,
        Server = new("n1"),
        Members = [],
        DataDirectory = "",
        BackupLossMax = Seconds(10),
        BackupInterval = Seconds(1000),
        BackupRetention = Seconds(1000),
    };

    protected BackupStory()
    {
        Pass(SampleTarget.At(100) - Sys.Scheduler.Now);
        Health = new BackupHealth(Settings, Target.Location, Sys.Scheduler);
        Archiving = new(Settings, Target, Health, Answering(AnswerOfServer), new Lines(Warnings), default);
    }

    private protected SampleTarget Sample { get; } = new();

    private protected MemoryTarget Target => Sample.Target;

    private protected BackupHealth Health { get; }

    private protected ArchivingContext Archiving { get; }

    private protected List<string> Warnings { get; } = [];

    /// <summary>The actor under test, to which the listeners speak.</summary>
    private protected IActorRef Subject { get; set; } = ActorRefs.Nobody;

    /// <summary>At first, the server leads in term 1, and has committed entry 5.</summary>
    private protected CommitState State { get; set; } =
        new(new Term(1), SampleTarget.First.Founding, Base: EntryId.Zero, Commit: Id(5))
        {
            Addresses = ["h:1"],
            KnowsLeader = true,
        };

    private protected static EntryId Id(int index) => new(new Term(1), new LogIndex(index));

    /// <returns>Null if the server does not answer.</returns>
    private protected virtual object? AnswerOfServer(object question) =>
        question is AskCommitState ? State : null;

    private protected IActorRef Answering(Func<object, object?> answerTo) =>
        Start(Props.Create(() => new Answerer(answerTo)));

    private protected Listener NewListener() => new(CreateTestProbe(), () => Subject);

    private protected void ListTarget() =>
        Health.OnListed(Sample.Catalogue, State.Founding, Target.Names.Count);

    /// <summary>Stores a full backup of entry 1, and a piece from second 100.</summary>
    private protected PieceName StoreRestorableLog(int last)
    {
        Sample.Full(1);
        return Sample.Piece(0, last, second: 100);
    }

    private sealed class Answerer(Func<object, object?> answerTo) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (answerTo(message) is { } answer) Sender.Tell(answer);
        }
    }

    private sealed class Lines(List<string> all) : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            all.Add($"{message}");
    }
}
