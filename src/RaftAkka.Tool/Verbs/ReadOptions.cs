using System.CommandLine;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Tool.Verbs;

/// <summary>The options of the verbs that read: the consistency, and the servers that answer.</summary>
internal sealed class ReadOptions
{
    private readonly Option<ReadConsistency> _consistency = new("--consistency")
    {
        Description = "How current a read must be. A linearizable read sees every write that was "
            + "acknowledged before the read began. A stale read returns whatever the answering server has, "
            + "however old, and works even without a leader. Default: linearizable.",
        HelpName = "linearizable|stale",
        CustomParser = result => Parse.OneOf(
            result, ("linearizable", ReadConsistency.Linearizable), ("stale", ReadConsistency.Stale)),
    };

    private readonly Option<ReadFrom?> _from = new("--from")
    {
        Description = "Which server answers a read. With the value leader, only the leader answers. With the "
            + "value any, the command uses whichever server answers first. Whichever you choose, the read is "
            + "as current as --consistency requires. Default: the setting in the --config file, or leader.",
        HelpName = "leader|any",
        CustomParser = result => Parse.OneOf<ReadFrom?>(result, ("leader", ReadFrom.Leader), ("any", ReadFrom.Any)),
    };

    public void AddTo(Verb verb)
    {
        verb.Add(_consistency);
        verb.Add(_from);
    }

    public ClientTarget Target(ClientTarget target, ParseResult result) => target with
    {
        Consistency = result.GetValue(_consistency),
        ReadFrom = result.GetValue(_from),
    };
}
