using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Simulation.Breaks;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;
using Xunit.Sdk;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>
/// Each guard of healing has a story that ends well, and fails when the guard is taken away.
/// </summary>
public sealed class HealingGuards
{
    private static readonly Dictionary<string, Action<bool>> Stories = new()
    {
        ["a foreign file is no damage"] = ForeignFile,
        ["a failing disk is no damage"] = FailingDisk,
        ["a newer format is no damage"] = NewerFormat,
        ["one wrong read is no damage"] = OneWrongRead,
        ["a server rests after twenty repairs"] = TwentyRepairs,
        ["half of the removals are the operator's"] = IdsAreLeft,
        ["a lone server stops"] = LoneServer,
        ["repeated divergence stops the repairs"] = RepeatedDivergence,
        ["a member that answers is not replaced"] = MemberThatAnswers,
        ["a late request does nothing"] = LateRequest,
        ["a repair needs a healthy majority"] = HealthyMajority,
        ["one server is repaired at a time"] = OneAtATime,
        ["old data stays until the replacement votes"] = OldDataStays,
        ["data moves only after the commit"] = CommitComesFirst,
        ["an empty server needs the setting"] = EmptyServer,
        ["a removed server stays out"] = RemovedServer,
        ["one setting turns healing off"] = TurnedOff,
        ["a spare has caught up"] = SpareGuards.HasCaughtUp,
        ["a spare waits for the set time"] = SpareGuards.WaitsForTheSetTime,
        ["a leader's own pause is no silence of the others"] = SpareGuards.IgnoresOwnPause,
        ["a new leader waits again"] = SpareGuards.NewLeaderWaitsAgain,
        ["only init founds a cluster"] = FoundingGuards.OnlyInitFounds,
        ["a client refuses a second cluster"] = FoundingGuards.ClientRefuses,
        ["a server ignores a second cluster"] = FoundingGuards.ServerIgnores,
    };

    public static TheoryData<string> Names => [.. Stories.Keys];

    [Theory, MemberData(nameof(Names))]
    public void The_guard_holds(string name) => Stories[name](false);

    [Theory, MemberData(nameof(Names))]
    public void A_planted_bug_is_caught(string name) =>
        Assert.ThrowsAny<XunitException>(() => Stories[name](true));

    private static WrongHealing? Without(HealingGuard guard, bool isPlanted) =>
        isPlanted ? new WrongHealing { Ignores = guard } : null;

    private static WrongHealing? Joining(Func<JoinFacts, JoinFacts> mistake, bool isPlanted) =>
        isPlanted ? new WrongHealing { Mistakes = mistake } : null;

    private static bool IsRequest(string to, object message) => message is AskToJoin { Request: not null };

    private static void ForeignFile(bool isPlanted) =>
        StopsWithItsData(isPlanted, "does not belong to a log", server =>
        {
            server.Disk.Change("notes.txt", new Inode());
            server.Disk.SyncNames();
        });

    private static void FailingDisk(bool isPlanted) =>
        StopsWithItsData(isPlanted, "could not be opened", server => server.Disk.Faults.ReadErrorRate = 1);

    private static void NewerFormat(bool isPlanted) =>
        StopsWithItsData(isPlanted, "has format version 99", server =>
        {
            var segment = server.Disk.Files[SegmentHeader.NameOf(1)];
            var header = segment.Durable[..SegmentHeader.Bytes].ToArray();
            header[8] = 99;
            BitConverter.TryWriteBytes(
                header.AsSpan(12), Crc32C.Compute(header.AsSpan(0, 12), header.AsSpan(16)));
            segment.Write(0, header);
            segment.Sync();
        });

    private static void StopsWithItsData(bool isPlanted, string error, Action<SimulatedServer> mishap)
    {
        var cluster = new HealingStory(rules: new WrongHealing { HealsAnyFailure = isPlanted }).InUse();
        var server = cluster.Story.Followers[0];
        server.Kill("before its mishap");
        server.IsDamaged = true;   // It may stop.

        mishap(server);
        server.Start();
        cluster.Story.RunFor(3 * Story.Second);

        Assert.Equal(("(s1 s2 s3)", 0), (cluster.Members, server.Repairs.SetAsides));
        Assert.Contains(error, server.Failure?.Message, StringComparison.Ordinal);
    }

    private static void OneWrongRead(bool isPlanted)
    {
        var undos = new Queue<Action>();
        var rules = new WrongHealing { TrustsOneRead = isPlanted, Suspects = () => undos.Dequeue()() };
        var cluster = new HealingStory(rules: rules).InUse();

        undos.Enqueue(cluster.Damages(cluster.Story.Followers[0]));
        cluster.Story.RunFor(3 * Story.Second);

        Assert.Equal(("(s1 s2 s3)", 0), (cluster.Members, undos.Count));
    }

    private static void TwentyRepairs(bool isPlanted)
    {
        var cluster = new HealingStory(rules: new WrongHealing { NeverRests = isPlanted }).InUse();
        var server = cluster.Story.Followers[0];
        for (var generation = 2; generation <= 21; generation++)
        {
            HealingStory.DamagesWhileItRuns(server);
            cluster.AwaitsRepairOf(server, generation);
            cluster.InUse();
        }

        HealingStory.DamagesWhileItRuns(server);

        cluster.Waits(server, "It has needed many repairs within an hour");
    }

    private static void IdsAreLeft(bool isPlanted)
    {
        var rules = (Without(HealingGuard.IdsAreLeft, isPlanted) ?? new WrongHealing()) with
        {
            Removed = [.. Enumerable.Range(1, 5_000).Select(number => new ServerId($"old{number}"))],
        };
        var cluster = new HealingStory(rules: rules).InUse();
        var server = cluster.Story.Followers[0];

        cluster.Damages(server);

        cluster.Waits(server, "5000 servers were removed, so only an operator may replace more");
    }

    private static void LoneServer(bool isPlanted)
    {
        var cluster = new HealingStory(servers: 1, new WrongHealing { HealsAlone = isPlanted }).InUse();

        cluster.Damages(cluster.World[1]);
        cluster.Story.RunUntil(() => cluster.World[1].Failure is not null, "it stops");

        Assert.Equal(0, cluster.World[1].Repairs.SetAsides);
    }

    // The planted server asks for a repair however often it had one.
    private static void RepeatedDivergence(bool isPlanted)
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        if (isPlanted)
            cluster.Changes = message => message is AppendAccepted { Replica: ReplicaState.Outvoted } accepted
                ? accepted with { Need = RepairNeed.Diverged }
                : message;

        for (var time = 1; time <= 3; time++)
        {
            server.Corrupt();
            cluster.InUse().Story.RunFor(5 * Story.Second);
            Assert.Equal(time == 3, server.IsOutvoted);
        }
    }

    // An operator puts the file back while the request is on its way.
    private static void MemberThatAnswers(bool isPlanted)
    {
        var cluster = new HealingStory(rules: Without(HealingGuard.SeatIsSilent, isPlanted)).InUse();
        var server = cluster.Story.Followers[0];
        cluster.Holds = IsRequest;
        var undo = cluster.Damages(server);
        cluster.Story.RunUntil(() => cluster.HeldCount > 0, "it asks");

        server.Kill("for a repair by hand");
        undo();
        server.Start();
        cluster.Story.RunFor(Story.Second);
        cluster.Deliver();
        cluster.Story.RunFor(Story.Second);

        Assert.Equal("(s1 s2 s3)", cluster.Members);
    }

    private static void LateRequest(bool isPlanted)
    {
        var cluster = new HealingStory(rules: new WrongHealing { TakesLateRequests = isPlanted }).InUse();
        var server = cluster.Story.Followers[0];
        cluster.Holds = IsRequest;
        cluster.Damages(server);
        cluster.Story.RunUntil(() => cluster.HeldCount > 0, "it asks");
        server.Kill("and asks again");
        server.Repairs.ReservedDisk = null;   // Otherwise the late request would name the admitted disk.
        cluster.Holds = (_, _) => false;
        server.Start();
        cluster.AwaitsRepairOf(server);

        server.Kill("for a while");
        cluster.Story.RunFor(Story.Second);
        cluster.Deliver();
        cluster.Story.RunFor(Story.Second);

        Assert.True(cluster.World.Protocol.Members.IsVoter(server.Id), cluster.Members);
    }

    private static void HealthyMajority(bool isPlanted)
    {
        var cluster = new HealingStory(rules: Without(HealingGuard.HealthyMajority, isPlanted)).InUse();
        var (server, outvoted) = (cluster.Story.Followers[0], cluster.Story.Followers[1]);
        cluster.Holds = (to, message) => to == outvoted.Name && message is InstallSnapshot;
        outvoted.Corrupt();
        cluster.Story.RunUntil(() => outvoted.IsOutvoted, "it is outvoted");

        cluster.Damages(server);

        cluster.Waits(server, "the healthy voters are no majority without");
    }

    private static void OneAtATime(bool isPlanted)
    {
        var cluster = new HealingStory(servers: 5, Without(HealingGuard.OneAtATime, isPlanted)).InUse();
        var (first, second) = (cluster.Story.Followers[0], cluster.Story.Followers[1]);
        cluster.Holds = (to, message) => to == first.Name && message is AppendEntries;
        cluster.Damages(first);
        cluster.Story.RunUntil(() => first.Repairs.HasOldData, "the first is admitted");

        cluster.Damages(second);

        cluster.Waits(second, $"{first.Name}.gen2 has to catch up first");
        cluster.Holds = (_, _) => false;
        cluster.AwaitsRepairOf(first);
        cluster.AwaitsRepairOf(second);
        cluster.Story.EndsWell();
    }

    private static void OldDataStays(bool isPlanted)
    {
        var cluster = new HealingStory(rules: new WrongHealing { DeletesAtOnce = isPlanted }).InUse();
        var server = cluster.Story.Followers[0];
        cluster.Holds = (to, message) => to == server.Name && message is AppendEntries;
        cluster.Damages(server);
        cluster.Story.RunUntil(() => server.Id.Value != server.Name, "it is admitted");

        cluster.Waits(server, "Until then its old data stays in");
        cluster.Holds = (_, _) => false;
        cluster.AwaitsRepairOf(server);
    }

    // The planted leader shows a change that it has only appended.
    private static void CommitComesFirst(bool isPlanted)
    {
        var cluster = new HealingStory().InUse();
        var (server, other) = (cluster.Story.Followers[0], cluster.Story.Followers[1]);
        cluster.Holds = (to, message) =>
            to == other.Name && message is AppendEntries { Entries.IsEmpty: false };
        if (isPlanted)
            cluster.Changes = message =>
                message is JoinAnswer answer ? answer with { Standing = Standing.Leads } : message;

        cluster.Damages(server);

        cluster.Waits(server, "Its data is unchanged");
    }

    private static void EmptyServer(bool isPlanted)
    {
        var cluster =
            new HealingStory(rules: Joining(own => own with { ReplacesEmpty = true }, isPlanted)).InUse();
        var server = cluster.Story.Followers[0];

        HealingStory.Wipes(server);

        cluster.Waits(server, "If the volume is not mounted");
    }

    private static void RemovedServer(bool isPlanted)
    {
        var cluster = new HealingStory(
            rules: Joining(own => own with { Data = OwnData.Empty, JoinsByItself = true }, isPlanted))
                .InUse();
        var (world, server) = (cluster.World, cluster.Story.Followers[0]);
        server.Kill("for its removal");
        cluster.Asks<MembersChanged>(
            cluster.Story.Leader,
            new ChangeMembership(world.Cluster, world.Group, 1, [new MemberChange.Remove(server.Id)]));

        cluster.Damages(server);

        cluster.Waits(server, "The cluster has no place for it");
    }

    // The planted bug ignores the setting.
    private static void TurnedOff(bool isPlanted)
    {
        var cluster = new HealingStory(settings: node => node with { Heals = isPlanted }).InUse();
        var server = cluster.Story.Followers[0];

        cluster.Damages(server);
        cluster.Story.RunFor(3 * Story.Second);

        Assert.Equal("(s1 s2 s3)", cluster.Members);
        Assert.Contains("is damaged at byte", server.Failure?.Message, StringComparison.Ordinal);
    }
}
