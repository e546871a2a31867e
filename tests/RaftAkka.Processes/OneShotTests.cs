using System.Runtime.Versioning;
using System.Text.Json;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>The client verbs against real servers.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class OneShotTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task A_group_with_another_name_serves_clients()
    {
        using var server = new OneServer(more: "group = orders");
        File.AppendAllText(server.ClientFile, "\nraft.group = orders\n");
        using var node = await server.StartAsync();

        Assert.Equal(0, (await EmbeddedTool.RunAsync("put", "k", "v", "--config", server.ClientFile)).Status);
    }

    [Fact]
    public async Task A_seed_may_be_another_name_of_a_server()
    {
        string[] alias = ["--seed", $"localhost:{shared.Port}"];

        await AssertEnds(0, "", ["put", "sky", "blue", .. alias]);
        var got = await EmbeddedTool.RunAsync(["get", "sky", .. shared.Seed, .. alias]);
        Assert.Equal((0, "blue"), (got.Status, got.Out));
        Assert.Equal(0, (await EmbeddedTool.RunAsync(["status", .. alias])).Status);
    }

    [Fact]
    public async Task The_client_verbs_work_and_return_the_documented_exit_status()
    {
        var at = shared.Seed;

        await AssertEnds(0, "", ["put", "colour", "blue", .. at]);
        await AssertProcessEnds(0, "blue", ["get", "colour", .. at]);
        await AssertProcessEnds(1, "", ["cas", "colour", "red", "green", .. at]);
        await AssertEnds(0, "", ["cas", "colour", "blue", "green", .. at]);
        await AssertEnds(0, "colour\tgreen\n", ["list", "col", "--config", shared.ClientFile]);
        await AssertEnds(0, "green", ["get", "colour", "--config", shared.ClientFile, .. at]);
        await AssertEnds(0, "", ["del", "colour", .. at]);
        await AssertEnds(1, "", ["del", "colour", .. at]);
        await AssertEnds(1, "", ["get", "colour", .. at]);
        await AssertEnds(2, "", ["get", "", .. at]);
        await AssertProcessEnds(2, "", ["get", "colour"]);
    }

    [FactOn(Systems.Unix)]
    public async Task The_environment_names_the_file_unless_the_command_line_does()
    {
        using var put = RunningTool.StartProgram("env", $"RAFTAKKA_CONFIG={shared.ClientFile}", Built.Executable, "put", "k", "v");
        Assert.Equal(0, (await put.EndedAsync()).Status);

        using var get = RunningTool.StartProgram(
            "env", "RAFTAKKA_CONFIG=missing.conf", Built.Executable, "get", "k", "--config", shared.ClientFile);
        Assert.Equal("v", (await get.EndedAsync()).Out);
    }

    [FactOn(Systems.Unix)]
    public async Task A_check_of_backups_names_a_temporary_folder_that_is_missing()
    {
        using var folder = new TempFolder();
        var target = Directory.CreateDirectory(folder["backups"]).FullName;

        using var check = RunningTool.StartProgram(
            "env", $"TMPDIR={folder["absent"]}", Built.Executable, "backups", "check", target);

        var ended = await check.EndedAsync();
        Assert.Equal(1, ended.Status);
        Assert.Contains($"temporary folder in {folder["absent"]}", ended.Error, StringComparison.Ordinal);
    }

    [FactOn(Systems.Linux), SupportedOSPlatform("linux")]
    public async Task Inspect_without_permission_gives_exit_status_2_and_not_that_of_damage()
    {
        using var folder = new TempFolder();
        var data = Directory.CreateDirectory(folder["data"], UnixFileMode.None);

        // Modes only apply to root without its capabilities.
        using var inspect = Environment.IsPrivilegedProcess
            ? RunningTool.StartProgram("setpriv", "--bounding-set=-all", "--inh-caps=-all", Built.Executable, "inspect", data.FullName)
            : RunningTool.Start("inspect", data.FullName);
        var ended = await inspect.EndedAsync();
        data.Delete();

        Assert.Equal(2, ended.Status);
        Assert.Contains("Check the owner and mode", ended.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_under_a_lock_does_not_inherit_the_socket_setting_of_the_tool()
    {
        const string variable = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

        await AssertProcessEnds(
            0, $"{Environment.GetEnvironmentVariable(variable)}\n",
            ["lock", "a", .. shared.Seed, "--", "sh", "-c", $"echo ${variable}"]);
    }

    [Fact]
    public async Task Bytes_pass_standard_input_and_output_unchanged()
    {
        using (var put = RunningTool.Start(["put", "lines", "-", .. shared.Seed]))
        {
            put.Type("two", "lines");
            put.EndInput();
            Assert.Equal(0, (await put.EndedAsync()).Status);
        }

        await AssertProcessEnds(0, "two\nlines\n", ["get", "lines", .. shared.Seed]);
    }

    [Fact]
    public async Task Status_is_json_for_scripts()
    {
        var ended = await EmbeddedTool.RunAsync("status", "--seed", shared.Address, "--json");

        var status = JsonElement.Parse(ended.Out);
        Assert.Equal(0, ended.Status);
        Assert.Equal("n1", status.GetProperty("leader").GetString());
        Assert.True(status.GetProperty("quorum").GetBoolean());
        var only = Assert.Single(status.GetProperty("servers").EnumerateArray());
        Assert.Equal(shared.Address, only.GetProperty("address").GetString());
        Assert.Equal("leader", only.GetProperty("role").GetString());
    }

    [Theory]
    [InlineData("put k v")]
    [InlineData("get k")]
    [InlineData("list")]
    [InlineData("status")]
    public async Task Without_a_server_every_verb_ends_in_time_with_an_unknown_outcome(string call)
    {
        using var server = new OneServer();

        var ended = await EmbeddedTool.RunAsync([.. call.Split(' '), "--seed", server.Address, "--timeout", "1s"]);

        Assert.Equal(3, ended.Status);
        Assert.DoesNotContain("   at ", ended.Error, StringComparison.Ordinal);
    }

    private static async Task AssertEnds(int status, string output, params string[] arguments) =>
        AssertEnded(status, output, await EmbeddedTool.RunAsync(arguments));

    private static async Task AssertProcessEnds(int status, string output, params string[] arguments) =>
        AssertEnded(status, output, await RunningTool.RunAsync(arguments));

    private static void AssertEnded(int status, string output, Ended ended)
    {
        Assert.Equal((status, output), (ended.Status, ended.Out));
        Assert.DoesNotContain("   at ", ended.Error, StringComparison.Ordinal);
    }
}
