using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Entities;

/// <summary>The section <c>akka.raft-entities</c>: see <c>reference.conf</c> in this folder.</summary>
internal sealed record EntitySettings(bool PreservesSenderIdentity)
{
    private const string Section = "akka.raft-entities";
    private const string SenderKey = "preserve-sender-identity";

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static EntitySettings Read(Config application)
    {
        var mistakes = new List<string>();
        var own = new SettingReader(application.GetConfig(Section)?.Root, Section, mistakes);
        own.RefuseUnknown([SenderKey]);
        var read = new EntitySettings(own.Boolean(SenderKey, false));
        SettingRules.Require("The settings of entities", mistakes);
        return read;
    }
}
