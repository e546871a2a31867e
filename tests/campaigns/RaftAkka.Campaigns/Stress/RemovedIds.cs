using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Campaigns.Stress;

/// <summary>
/// Servers that join and leave under new ids all the time. Each id is remembered for ever, in every later configuration,
/// until there are as many as the cluster takes.
/// </summary>
internal sealed class RemovedIds() : Stressor("ids", "ids of servers that have left")
{
    private const int AtOnce = 50;

    // The longest ids that there can be.
    private static readonly string Rest = new('x', 56);

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var (gone, changes, refused) = (0, 0, "");
        while (!stop.IsCancellationRequested && refused.Length == 0)
        {
            var servers = Enumerable.Range(gone, AtOnce)
                .Select(number => new ServerId(string.Create(CultureInfo.InvariantCulture, $"{number:D8}{Rest}"))).ToArray();
            try
            {
                await cluster.Admin.ChangeAsync([.. servers.Select(Joins)], cancellationToken: CancellationToken.None);
                await cluster.Admin.ChangeAsync([.. servers.Select(Leaves)], cancellationToken: CancellationToken.None);
                (gone, changes) = (gone + AtOnce, changes + 2);
            }
            catch (MembersNotChangedException limit) when (gone + AtOnce > Configuration.RemovedMax)
            {
                refused = $"; then: {limit.Message}";
            }
        }
        return string.Create(CultureInfo.InvariantCulture, $"{gone:N0} ids in {changes:N0} changes{refused}");
    }

    private static MemberChange Joins(ServerId server, int place) => new MemberChange.Add(
        new Member(server, string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{1 + place}"), MemberRole.Replica));

    private static MemberChange Leaves(ServerId server) => new MemberChange.Remove(server);
}
