using System.Text.Json.Nodes;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>What a command has done in one group, as text and as JSON.</summary>
internal sealed record GroupOutcome(Action WriteText, JsonObject Json);

/// <summary>Collects what one command does in each group, and says how far it has got if it fails.</summary>
internal sealed class GroupOutcomes(IReadOnlyList<ServerGroup> groups, bool isJson, ToolConsole console)
{
    private readonly Dictionary<ServerGroup, GroupOutcome> _outcomes = [];

    /// <summary>Does a group's part of a change. If that fails, it writes the parts that are done.</summary>
    /// <exception cref="ToolException">The message names each group. The status is the failure's.</exception>
    public async Task ChangeAsync(ServerGroup group, Func<Task<GroupOutcome>> change)
    {
        try
        {
            Add(group, await change());
        }
        catch (Exception e) when (groups.Count > 1 && Failures.Explain(e) is { } failure)
        {
            _outcomes.Remove(group);
            if (_outcomes.Count > 0) Write(new JsonObject { ["failedGroup"] = group.Name.Value });

            var lines = groups.Select(one => $"group {one.Name}: " + (
                one == group ? failure.Message : _outcomes.ContainsKey(one) ? "done." : "not tried."));
            var advice = _outcomes.Count > 0
                ? "\nRepeat the command when that is resolved. It changes nothing that is done."
                : "";
            throw new ToolException(
                failure.ExitCode,
                $"The command has {(_outcomes.Count > 0 ? "succeeded in only one group" : "failed")}.\n"
                + string.Join('\n', lines) + advice);
        }
    }

    public void Add(ServerGroup group, GroupOutcome outcome) => _outcomes[group] = outcome;

    /// <param name="json">Further fields of the JSON document.</param>
    /// <param name="notes">Lines after the text.</param>
    public void Write(JsonObject? json = null, IEnumerable<string>? notes = null)
    {
        var done = groups.Where(_outcomes.ContainsKey).ToList();
        if (isJson)
        {
            var all = done.ToJson(group => group.ToJson(_outcomes[group].Json));
            console.WriteBytes(JsonLine.Of((json ?? new JsonObject()).With("groups", all)));
            return;
        }

        foreach (var group in done)
        {
            console.Out.WriteLine(group == done[0] ? $"{group}" : $"\n{group}");
            _outcomes[group].WriteText();
        }

        if (notes?.ToList() is [_, ..] lines) console.Out.WriteLine($"\n{string.Join('\n', lines)}");
    }
}
