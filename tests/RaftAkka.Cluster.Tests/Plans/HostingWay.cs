using Microsoft.Extensions.Options;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>One way of hosting, which makes its plans and starts nothing.</summary>
/// <param name="Name">Its name in the record.</param>
/// <param name="Options">The type of its options in code; null if it has none.</param>
/// <param name="Sources">The sources of <see cref="PlanInputs"/> that it has, the strongest first.</param>
/// <param name="Least">The least inputs with which it starts.</param>
/// <param name="MakePlans">Makes the plans.</param>
internal sealed record HostingWay(
    string Name, Type? Options, string Sources, string Least, Action<PlanInputs, PlanFacts> MakePlans)
{
    public bool HasServer => !Name.EndsWith("client", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a user can write these inputs for this way.</summary>
    public bool Takes(PlanInputs inputs) =>
        !inputs.Sources.Select(one => one is "variables" ? "environment" : one)
            .Except(Sources.Split(' ')).Any()
        && inputs.Pairs("code").All(pair => Options!.GetProperty(pair.Name.Split(':')[0]) is not null);

    public PlanFacts Plan(PlanInputs inputs)
    {
        var facts = new PlanFacts();
        try
        {
            MakePlans(inputs, facts);
            return facts;
        }
        catch (Exception e)
            when (e is RaftConfigurationException or OptionsValidationException or ToolException)
        {
            return new PlanFacts { Refusal = e.Message };
        }
    }
}
