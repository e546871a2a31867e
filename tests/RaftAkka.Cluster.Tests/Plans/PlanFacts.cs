using System.Collections;
using System.Reflection;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>What the plans of a node say, as texts. A setting that has its default is left out.</summary>
internal sealed class PlanFacts
{
    private static readonly RaftNodeSettings UsualServer =
        new() { Cluster = default, Server = default, Members = [], DataDirectory = "" };

    private static readonly RaftClientSettings UsualClient = new() { Cluster = default, Seeds = [] };

    /// <summary>The facts, each with the part of the node that it is about.</summary>
    public List<(string Part, string Name, string Value)> All { get; } = [];

    /// <summary>The message with which the node was refused; null if it has plans.</summary>
    public string? Refusal { get; set; }

    public void Add(string part, string name, object? value) => All.Add((part, name, Show(value)));

    public void Add(string part, RaftNodeSettings settings, Config config, IEnumerable<string> warnings)
    {
        AddSettings(part, settings, UsualServer);
        AddRest(part, config, warnings);
    }

    public void Add(string part, ServerPlan plan)
    {
        Add(part, plan.Settings, plan.Config, plan.Warnings);
        if (plan.StopsApplicationOnFailure) Add(part, "StopsApplicationOnFailure", true);
    }

    public void Add(string part, ClientPlan plan, IEnumerable<string>? warnings = null)
    {
        AddSettings(part, plan.Settings, UsualClient);
        AddRest(part, plan.Config, warnings ?? plan.Warnings);
        if (plan.ListenOn is not null) Add(part, "ListenOn", plan.ListenOn);
        if (plan.DrainTimeout != TimeSpan.FromSeconds(5)) Add(part, "DrainTimeout", plan.DrainTimeout);
    }

    public void Add(string group, GroupPlan plan)
    {
        if (plan.Server is { } server) Add($"{group}server", server.Settings, server.Config, []);
        if (plan.IsEmbedded) Add($"{group}server", "IsEmbedded", true);
        if (!plan.ReadsBack) Add($"{group}client", "ReadsBack", false);
        Add($"{group}client", plan.Client, plan.Client.Warnings.Union(plan.Server?.Warnings ?? []));
    }

    /// <summary>Adds what the application can read in its actor system's configuration.</summary>
    public void AddHocon(Config application, Config defaults, params string[] paths)
    {
        var leaves = paths.SelectMany(path => HoconTree.Leaves(HoconTree.Find(application.Root, path), path));
        foreach (var (path, value) in leaves)
            if (HoconTree.Find(defaults.Root, path) is not { } usual
                || HoconWriter.Write(usual) != HoconWriter.Write(value))
                Add("hocon", path, HoconWriter.Write(value));
    }

    private void AddSettings<TSettings>(string part, TSettings settings, TSettings usual)
    {
        const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        foreach (var property in typeof(TSettings).GetProperties(Any).Where(property => property.CanWrite))
            if (Show(property.GetValue(settings)) != Show(property.GetValue(usual)))
                Add(part, property.Name, property.GetValue(settings));
    }

    // The hosts read these settings from HOCON: those of TLS, of the dispatchers and of Akka.
    private void AddRest(string part, Config config, IEnumerable<string> warnings)
    {
        foreach (var section in SettingKeys.OfAkka.Select(key => $"raft.{key}").Append("akka.loglevel"))
            foreach (var (path, value) in HoconTree.Leaves(HoconTree.Find(config.Root, section), section))
                Add(part, path, HoconWriter.Write(value));
        foreach (var warning in warnings) Add(part, "warning", warning);
    }

    public static string Show(object? value) => value switch
    {
        string text => text,
        MemberAddress member => $"{member.Server}@{member.Address}",
        IEnumerable items => $"[{string.Join(' ', items.Cast<object>().Select(Show))}]",
        _ => $"{value}",
    };
}
