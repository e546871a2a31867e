using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Wire;

/// <summary>Converts a server's view of the cluster, which several replies contain.</summary>
internal static class Views
{
    public static Proto.ClusterView ToProto(ClusterView view)
    {
        var proto = new Proto.ClusterView
        {
            Term = view.Term.Value, Leader = view.Leader?.Value ?? "", MembersIndex = view.MembersIndex.Value,
        };
        if (view.Founding is { } founding) proto.Founding = founding.Value;
        foreach (var member in view.Members)
            proto.Members.Add(new Proto.MemberAddress
            {
                Server = member.Server.Value,
                Address = member.Address,
                Role = ToProto(member.Role),
            });
        foreach (var member in view.Withheld)
            proto.Withheld.Add(new Proto.MemberAddress { Server = member.Server.Value, Role = ToProto(member.Role) });
        return proto;
    }

    public static ClusterView FromProto(string manifest, Proto.ClusterView? proto)
    {
        proto = Fields.Present(manifest, "the view", proto);
        var count = proto.Members.Count + proto.Withheld.Count;
        if (count > ServerList.MembersMax)
            throw new WireFormatException(
                manifest, $"its view has {count} members; the maximum is {ServerList.MembersMax}");

        var members = new MemberAddress[proto.Members.Count];
        for (var i = 0; i < members.Length; i++)
            members[i] = new MemberAddress(
                Fields.Server(manifest, "a member", proto.Members[i].Server),
                Fields.Address(manifest, "a member's address", proto.Members[i].Address))
            {
                Role = RoleOf(proto.Members[i]),
            };

        return new ClusterView(
            Fields.Term(manifest, "the view's term", proto.Term),
            proto.Leader.Length == 0 ? null : Fields.Server(manifest, "the leader", proto.Leader),
            members)
        {
            MembersIndex = Fields.Index(manifest, "the members' index", proto.MembersIndex),
            Founding = proto.HasFounding ? new(Fields.Number(manifest, "the founding id", proto.Founding)) : null,
            Withheld = proto.Withheld.Count == 0 ? [] : [.. proto.Withheld.Select(
                member => new RosterEntry(Fields.Server(manifest, "a member", member.Server), RoleOf(member)))],
        };
    }

    private static int ToProto(MemberRole role) => role == MemberRole.Voter ? 0 : (int)role;

    private static MemberRole RoleOf(Proto.MemberAddress member) => member.Role switch
    {
        0 => MemberRole.Voter,
        > 0 and <= byte.MaxValue => Fields.Known((MemberRole)member.Role, MemberRole.Unknown),
        _ => MemberRole.Unknown,
    };
}
