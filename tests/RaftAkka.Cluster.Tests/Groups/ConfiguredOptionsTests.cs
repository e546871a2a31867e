using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Tests.Groups;

/// <summary>The options of <c>WithRaftCluster</c>, from the application's configuration.</summary>
public sealed class ConfiguredOptionsTests
{
    [Theory]
    [InlineData("Servers=a:1,b:1")]
    [InlineData("Servers:0=a:1 Servers:1=b:1")]
    public void The_servers_are_a_list_or_one_text(string settings) =>
        Assert.Equal(["a:1", "b:1"], Read(settings).Servers);

    [Fact]
    public void Each_text_and_switch_has_a_key()
    {
        var texts = typeof(RaftClusterOptions).GetProperties()
            .Where(option => option.PropertyType == typeof(string)).ToList();

        var options = Read(string.Join(' ', texts.Select(text => $"{text.Name}={text.Name}")));

        Assert.NotEmpty(texts);
        Assert.All(texts, text => Assert.Equal(text.Name, text.GetValue(options)));
        Assert.False(Read("AutoInitialize=off").AutoInitialize);
    }

    [Theory]
    [InlineData("Servers=", "RaftCluster:Servers is empty")]
    [InlineData("Servers:0=old:1 Servers=a:1,b:1", "RaftCluster:Servers is both a text and a list")]
    [InlineData("DataDirectory=", "RaftCluster:DataDirectory is empty")]
    [InlineData("Serverz=a:1", "Did you mean RaftCluster:Server")]
    [InlineData("Server=a:1", "RaftCluster:Server is 'a:1'. Expected a name")]
    [InlineData("Healing:ReplaceEmpty=on", "Did you mean RaftCluster:ReplacesEmpty?")]
    [InlineData("Client:Timeout=soon", "RaftCluster:Client:Timeout is 'soon'")]
    [InlineData("AutoInitialize=never", "Expected true or false")]
    [InlineData("AutoInitialize='true'", "Remove the quotes")]
    public void A_mistake_is_refused(string settings, string expected) => Assert.Contains(
        expected, Assert.Throws<RaftConfigurationException>(() => Read(settings)).Message,
        StringComparison.Ordinal);

    private static RaftClusterOptions Read(string settings)
    {
        var configuration = new ConfigurationBuilder()
            .AddCommandLine([.. settings.Split(' ').Select(setting => $"--RaftCluster:{setting}")]).Build();
        var options = new RaftClusterOptions();
        options.Read(configuration.GetSection("RaftCluster"));
        return options;
    }
}
