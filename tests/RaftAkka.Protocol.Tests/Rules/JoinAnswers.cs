using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>What servers answer before their cluster is founded.</summary>
internal static class JoinAnswers
{
    public static JoinAnswer Empty(string sender) =>
        new(Header(sender), Standing.Unfounded, LogIndex.Zero, Configuration.Empty);

    public static JoinAnswer Spare(string sender) => Empty(sender) with { IsSpare = true };

    public static MessageHeader Header(string sender) =>
        new(new ClusterId("test"), new GroupName("raft"), new ServerId(sender), Term.Zero);
}
