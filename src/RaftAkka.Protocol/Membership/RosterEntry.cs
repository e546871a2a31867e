namespace RaftAkka.Protocol.Membership;

/// <summary>A member in a <see cref="ClusterView"/>, whether or not the view has its address.</summary>
internal sealed record RosterEntry(ServerId Server, MemberRole Role);
