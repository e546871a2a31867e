using RaftAkka.Typed;

namespace RaftAkka.Compatibility;

[Flags]
internal enum Rights
{
    None = 0,
    Read = 1,
    Write = 2,
    All = Read | Write,
    Audit = 4,
}

internal sealed record Permit(string User, Rights Rights);

internal sealed record Permits : IQuery<List<string>>;

/// <summary>
/// A typed state machine with flags, of which release 0.3.0 stores a combination under its name. Fixtures
/// hold these types, so they never change.
/// </summary>
internal sealed class Doorkeeper()
    : StateMachine<List<Permit>, Permit, Rights>([]), IQueryHandler<Permits, List<string>>
{
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await PermitAsync(cluster, "a");
        await Scenario.SnapshotAsync(cluster);
        await PermitAsync(cluster, "b");
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster) => new()
    {
        ["permits"] = await new StateMachineClient<Permit, Rights>(cluster.Client).QueryAsync(new Permits()),
    };

    public override Rights Apply(Permit command, CommandContext context)
    {
        State.Add(command);
        return command.Rights;
    }

    public List<string> Query(Permits query) => [.. State.Select(one => $"{one.User}: {(int)one.Rights}")];

    private static async Task PermitAsync(LoopbackCluster cluster, string round)
    {
        var doorkeeper = new StateMachineClient<Permit, Rights>(cluster.Client);
        foreach (var bits in new[] { 0, 1, 3, 5, 7, 9 })
            await doorkeeper.ExecuteAsync(new Permit($"{round}{bits}", (Rights)bits));
    }
}
