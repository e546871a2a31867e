using Microsoft.Extensions.DependencyInjection;
using RaftAkka.KeyValue;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>Which groups of an application are restored together.</summary>
public sealed class SiblingGroupTests
{
    [Fact]
    public void The_groups_of_one_cluster_with_one_target_are_siblings()
    {
        var services = new ServiceCollection();
        Add("orders", cluster: "shop", target: "backups");
        Add("stock", cluster: "shop", target: "backups");
        Add("cache", cluster: "shop", target: "elsewhere");
        Add("mail", cluster: "office", target: "backups");
        using var provider = services.BuildServiceProvider();

        var settings = provider.GetRequiredService<RaftPlans>().Server("orders").Settings;

        Assert.Equal(["stock"], settings.Siblings.Select(sibling => sibling.Group.Value));

        void Add(string group, string cluster, string target) => services.AddRaft(group, options =>
        {
            (options.Cluster, options.Server, options.DataDirectory) = (cluster, "n1", group);
            options.BackupTarget = Path.Combine(Path.GetTempPath(), target);
            options.Members["n1"] = "127.0.0.1:1";
            options.StateMachine = () => new KeyValueMachine();
        });
    }
}
