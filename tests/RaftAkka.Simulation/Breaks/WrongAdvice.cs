using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Simulation.Operating;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Bugs that only an operator meets, who moves volumes and believes what the servers say.</summary>
internal static class WrongAdvice
{
    /// <summary>A copy gives its clients the addresses of the original.</summary>
    public static Breakage CopyNamesOriginal() => new Changes(
        message => message is ClientConnected { View: var view } connected
            ? connected with { View = view with { Members = [.. view.Members.Select(AtOriginal)] } }
            : message);

    /// <summary>A damaged server cannot tell that another cluster answers.</summary>
    public static Breakage RepairsForeignData() => new Changes(
        message => message is JoinAnswer answer
            ? answer with { Header = Anonymous(answer.Header) }
            : message);

    /// <summary>A leader's heartbeats do not tell an empty server that a cluster exists.</summary>
    public static Breakage InitIgnoresHeartbeats() => new EmptyServerHearsNoCluster();

    /// <summary>A server ignores the notice that a recovery has removed it.</summary>
    public static Breakage OldMajorityContinues() =>
        new Changes(message => message is RemovalNotice ? null : message);

    /// <summary>
    /// A leader that cannot read an applied entry fails, although a snapshot could replace it.
    /// </summary>
    public static Breakage ReadFellsLeader() => new NothingIsReplaceable();

    /// <summary>A leader counts every voter as fit.</summary>
    public static Breakage StatusCountsAllVoters() => new Changes(
        message => message is ServerStatus { FailuresTolerated: not null } status
            ? status with
            {
                FailuresTolerated = (status.View.Members.Count(one => one.Role == MemberRole.Voter) - 1) / 2,
            }
            : message);

    /// <summary>If an empty server answers first, a status call hears no other.</summary>
    public static Breakage EmptyServerHidesOthers() => new FirstAnswerEndsStatus();

    /// <summary>A server does not report that the leader contradicts its committed writes.</summary>
    public static Breakage ContradictionUntold() => new Changes(
        message => message is ServerStatus { IsContradicted: true } status
            ? status with
            {
                IsContradicted = false,
                Problems = [.. status.Problems.Where(one => !Advice.KeepDisk.IsIn(one))],
            }
            : message);

    // The first machine of production will do for all.
    private static MemberAddress AtOriginal(MemberAddress member) =>
        member.Address.StartsWith(CopyIncidents.Staging, StringComparison.Ordinal)
            ? member with { Address = World.AddressAt($"{OperatorWorkload.Production}1") }
            : member;

    private static MessageHeader Anonymous(MessageHeader header) =>
        header with { Founding = FoundingId.None };

    private sealed class Changes(Func<object, object?> change) : Breakage
    {
        public override object? Arriving(
            World world, Host to, object message, IActorRef receiver, IActorRef sender) => change(message);
    }

    private sealed class EmptyServerHearsNoCluster : Breakage
    {
        private readonly HashSet<Host> _empty = [];

        public override object Told(object message)
        {
            if (message is LogOpened opened && opened.Last == EntryId.Zero) _empty.Add(Host.Running);
            return message;
        }

        public override object? Arriving(
            World world, Host to, object message, IActorRef receiver, IActorRef sender) =>
            message is AppendEntries append && _empty.Contains(to)
                ? append with { Header = Anonymous(append.Header) }
                : message;
    }

    private sealed class FirstAnswerEndsStatus : Breakage
    {
        private readonly Dictionary<IActorRef, ServerStatus> _first = [];

        public override object? Arriving(
            World world, Host to, object message, IActorRef receiver, IActorRef sender)
        {
            if (message is not ServerStatus status || _first.TryAdd(receiver, status)) return message;

            // Before the founding all servers are empty.
            var isHidden = _first[receiver].LastIndex == LogIndex.Zero && status.LastIndex > LogIndex.Zero;
            return isHidden ? null : message;
        }
    }

    private sealed class NothingIsReplaceable : Breakage
    {
        public override object Told(object message) =>
            message is ReadLog read ? read with { Replaceable = LogIndex.Zero } : message;
    }
}
