using System.Text.Json;
using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Formation;

namespace RaftAkka.Cluster.Reporting;

/// <summary>What one member of the Akka cluster has answered.</summary>
/// <param name="Name">The name in its last report; its address if it has never sent one.</param>
/// <param name="Address">Its address in Akka.</param>
internal abstract record InstanceAnswer(string Name, string Address)
{
    public bool IsSelf { get; init; }

    public sealed record Reported(InstanceReport Report, string Address)
        : InstanceAnswer(Report.Name, Address);

    /// <summary>It answers, but has no <see cref="ReportActor"/>.</summary>
    public sealed record WithoutReports(string Name, string Address) : InstanceAnswer(Name, Address);

    /// <summary>It has registered in the store, but is no member, so it is not asked.</summary>
    public sealed record Outside(string Address) : InstanceAnswer(Address, Address);

    /// <summary>It hosts a Raft server, but is no member of the Akka cluster.</summary>
    public sealed record Missing(string Name) : InstanceAnswer(Name, Address: "");

    public sealed record Silent(string Name, string Address, string Reason) : InstanceAnswer(Name, Address);
}

/// <summary>Asks all members of the Akka cluster for their reports. Make one call at a time.</summary>
/// <param name="system">The application's actor system.</param>
/// <param name="timeout">The time for each step with each member.</param>
internal sealed class InstanceSurvey(ActorSystem system, TimeSpan timeout)
{
    private Dictionary<UniqueAddress, string> _names = [];

    public async Task<IReadOnlyList<InstanceAnswer>> AskAllAsync()
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var (state, self) = (cluster.State, cluster.SelfUniqueAddress);

        // An instance that has not joined is not among its own members.
        var members = state.Members.Select(member => member.UniqueAddress).Union([self]).ToList();
        var answers = await Task.WhenAll(members.Select(async member =>
        {
            var isUnreachable = state.Unreachable.Any(one => one.UniqueAddress == member);
            var answer = await AskAsync(member, isUnreachable && member != self).ConfigureAwait(false);
            return answer with { IsSelf = member == self };
        })).ConfigureAwait(false);
        _names = members.Zip(answers).ToDictionary(pair => pair.First, pair => pair.Second.Name);
        var outside = RaftFormation.Get(system).Applicants.Except(members.Select(member => member.Address))
            .Select(address => new InstanceAnswer.Outside(TextOf(address)));
        return [.. answers, .. outside];
    }

    private static string TextOf(Address address) => $"{address.Host}:{address.Port}";

    private async Task<InstanceAnswer> AskAsync(UniqueAddress member, bool isUnreachable)
    {
        var address = TextOf(member.Address);
        var name = _names.GetValueOrDefault(member, address);
        var silence = new InstanceAnswer.Silent(
            name, address, $"It has not answered within {timeout.TotalSeconds:0} s.");
        if (isUnreachable) return silence with { Reason = "The Akka cluster cannot reach it." };

        // Send Identify first: an instance without the actor would log the question as a dead letter, but
        // does not log an Identify.
        var actors = new MemberActors(system, member.Address, timeout);
        var identity = await actors.IdentifyAsync(ReportActor.Name).ConfigureAwait(false);
        if (identity is null) return silence;
        if (identity.Subject is not { } reporter)
            return await actors.HasAsync(ReportActor.Name).ConfigureAwait(false) is false
                ? new InstanceAnswer.WithoutReports(name, address)
                : silence with { Reason = "This instance has no connection to it." };

        try
        {
            var report = await reporter.Ask<string>(ReportActor.Question, timeout).ConfigureAwait(false);
            return new InstanceAnswer.Reported(InstanceReport.Decode(report), address);
        }
        catch (AskTimeoutException)
        {
            return silence;
        }
        catch (JsonException e)
        {
            return silence with { Reason = $"This release cannot read its report: {e.Message}" };
        }
        catch (Exception e)
        {
            return silence with { Reason = $"Its report has failed: {Outcome.ReasonOf(e)}" };
        }
    }
}
