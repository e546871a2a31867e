using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.TestKit.Faults;

/// <summary>
/// Forges client requests of every kind from a host that is not a client of this cluster. The host either
/// skips the handshake, or uses a name that is too long or belongs to another client. Admin requests carry
/// another cluster's name, because with the right name they would be valid.
/// </summary>
internal static class ClientForgeries
{
    private static readonly ClusterId Another = new("another");

    private static readonly Dictionary<Type, Func<Forger, IClientRequest>> ByType = new Func<Forger, IClientRequest>[]
    {
        Connect, Alive, Goodbye, Register, Commands, Queries, Status, Members, Change, Hand, Snapshot, Backup, More, Denied,
        Verify, Init, Order, Witness,
    }.ToDictionary(forge => forge.Method.ReturnType);

    /// <summary>The types of messages that can be forged.</summary>
    public static IReadOnlyCollection<Type> Types => ByType.Keys;

    /// <summary>Draws a kind of message and its fields.</summary>
    public static IClientRequest Draw(Forger forger) =>
        ByType[forger.Dice.Pick([.. ByType.Keys.OrderBy(type => type.Name, StringComparer.Ordinal)])](forger);

    /// <summary>Draws a request of an accepted client.</summary>
    public static IClientRequest DrawForConnection(Forger forger) => forger.Dice.Below(20) switch
    {
        < 6 => Register(forger),
        < 12 => Commands(forger),
        < 15 => Queries(forger),
        < 16 => Witness(forger),
        < 19 => Alive(forger),
        _ => Goodbye(forger),
    };

    private static ConnectClient Connect(Forger forger) => new(
        forger.World.Cluster, forger.World.Group,
        forger.Dice.Pick(["", new string('m', 127), new string('m', 129), "a b\n", "mallory"]));

    private static KeepAlive Alive(Forger forger) => new(forger.Session());

    private static DisconnectClient Goodbye(Forger forger) => new(forger.Session());

    private static RegisterSession Register(Forger forger) => new(Number(forger), forger.Token());

    private static SendCommands Commands(Forger forger) => new(Number(forger), Payload(forger));

    private static SendQueries Queries(Forger forger) =>
        new(Number(forger), Payload(forger), forger.Dice.Pick(Enum.GetValues<ReadConsistency>()))
        {
            HasWitnesses = forger.Dice.Chance(0.5),
        };

    private static AskTerm Witness(Forger forger) => new(Number(forger));

    private static AskStatus Status(Forger forger) => new(forger.World.Cluster, forger.World.Group);

    private static AskMembers Members(Forger forger) => new(forger.World.Cluster, forger.World.Group);

    private static ChangeMembership Change(Forger forger) =>
        new(Another, forger.World.Group, forger.Near(1), [new MemberChange.Remove(forger.Server())]);

    private static TransferLeadership Hand(Forger forger) => new(Another, forger.World.Group, forger.Near(1), forger.Server());

    private static TakeSnapshot Snapshot(Forger forger) => new(Another, forger.World.Group);

    private static VerifyReplicas Verify(Forger forger) =>
        new(Another, forger.World.Group, forger.Server(), Force: true);

    private static OrderFullBackup Order(Forger forger) => new(Another, forger.World.Group, Id: 1);

    private static InitCluster Init(Forger forger) => new(forger.World.Cluster, forger.World.Group);

    private static OpenBackup Backup(Forger forger) => new(Another, forger.World.Group);

    private static ContinueBackup More(Forger forger) => new(forger.Near(0));

    // Normally only a server creates this message. If a client sends it, the only effect is a reply to that
    // client.
    private static RequestDenied Denied(Forger forger) => new(Number(forger), "forged");

    private static long Number(Forger forger) => forger.Dice.Chance(0.9) ? forger.Dice.Below(int.MaxValue) : forger.Near(1);

    private static byte[] Payload(Forger forger) => forger.Dice.Chance(0.5) ? forger.Batch() : forger.Bytes(60);
}
