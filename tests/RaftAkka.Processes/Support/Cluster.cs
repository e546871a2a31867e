using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes.Support;

/// <summary>How soon the servers of a <see cref="Cluster"/> give up on each other.</summary>
internal enum Timing
{
    /// <summary>A leader outlasts a stall of the machine, and each election takes seconds.</summary>
    Patient,

    /// <summary>As in the product, for tests of failover.</summary>
    Default,
}

/// <summary>
/// Node processes of the sample files in <c>hocon</c>: a copy of them with free ports in place of the fixed ones.
/// Disposing it kills what still runs, and fails if a server has crashed.
/// </summary>
internal sealed partial class Cluster : IDisposable
{
    private const int SampleServers = 5;

    // Exit statuses: 128 and the signal. An unhandled exception aborts.
    private const int Aborted = 128 + 6;
    private const int SegmentationFault = 128 + 11;

    private readonly TempFolder _folder = new();
    private readonly NodeGroup _nodes = new();
    private readonly ConcurrentQueue<ChildProcess> _started = [];

    private IReadOnlyList<int> _ports = [];

    private string _files = "";   // The directory of the files in use, below the copy of hocon.

    private readonly Timing _timing;

    private Cluster(IReadOnlyList<string> ids, Timing timing) => (Ids, _timing) = (ids, timing);

    public IReadOnlyList<string> Ids { get; }

    public string ClientFile => this["client", "conf"];

    /// <summary>A file beside the servers' files.</summary>
    public string this[string name, string extension] => _folder[Path.Combine(_files, $"{name}.{extension}")];

    public ChildProcess this[string id] => _nodes[NumberOf(id)];

    /// <summary>Starts all five servers and waits until each says that it is ready.</summary>
    public static Task<Cluster> StartAsync(Timing timing = Timing.Patient) =>
        new Cluster(["n1", "n2", "n3", "n4", "n5"], timing).StartAllAsync(_ => "");

    /// <summary>The five servers of <c>hocon/tls</c>.</summary>
    /// <param name="certify">Creates the certificates in a directory.</param>
    /// <param name="timing">How soon the servers elect a leader.</param>
    public static Task<Cluster> StartWithTlsAsync(Action<string> certify, Timing timing)
    {
        var cluster = new Cluster(["n1", "n2", "n3", "n4", "n5"], timing) { _files = "tls" };
        certify(cluster._folder[Path.Combine("tls", "certificates")]);
        return cluster.StartAllAsync(_ => "");
    }

    /// <summary>Three servers.</summary>
    /// <param name="settings">Something more below <c>raft</c>, on every server.</param>
    /// <param name="dataOf">Where a server's data is; null for the usual place.</param>
    /// <param name="timing">How soon the servers elect a leader.</param>
    public static Task<Cluster> StartThreeAsync(
        string settings = "", Func<string, string?>? dataOf = null, Timing timing = Timing.Patient) =>
        StartAsync(new Cluster(["n1", "n2", "n3"], timing), settings, dataOf);

    /// <summary>The server n1 alone.</summary>
    public static Task<Cluster> StartOneAsync(string settings) => StartAsync(new Cluster(["n1"], Timing.Patient), settings, dataOf: null);

    private static Task<Cluster> StartAsync(Cluster cluster, string settings, Func<string, string?>? dataOf) =>
        cluster.StartAllAsync(id =>
        {
            var data = dataOf?.Invoke(id) is { } directory ? $"data-directory = {HoconPath.Quoted(directory)}" : "";
            return $"raft {{ {settings}\n members = [ {cluster.Members} ]\n {data} }}\n";
        });

    /// <summary>Three servers of a new cluster, each restored from the same backup, and started.</summary>
    public static async Task<Cluster> RestoredAsync(string backup, string name)
    {
        var cluster = new Cluster(["n1", "n2", "n3"], Timing.Patient);
        try
        {
            cluster.CopyFiles();
            foreach (var id in cluster.Ids)
            {
                File.AppendAllText(cluster.FileOf(id), $$"""

                    raft { cluster-id = {{name}}, members = [ {{cluster.Members}} ] }

                    """);
                var ended = await EmbeddedTool.RunAsync(
                    "restore", backup, "--data", cluster.DataOf(id), "--cluster", name, "--id", id);
                Assert.Equal((0, ""), (ended.Status, ended.Out));
            }

            File.AppendAllText(cluster.ClientFile, $"\nraft.cluster-id = {name}\n");
            await Task.WhenAll(cluster.Ids.Select(cluster.StartAsync));
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>The port of a server.</summary>
    public int PortOf(string id) => _ports[NumberOf(id)];

    /// <summary>A server's data directory.</summary>
    public string DataOf(string id) => _folder[Path.Combine("data", id)];

    /// <summary>The size of a server's data.</summary>
    public long BytesOf(string id) => Directory
        .EnumerateFiles(_folder[Path.Combine("data", id)], "*", SearchOption.AllDirectories)
        .Sum(BytesOrNone);

    public string FileOf(string id) => this[$"node{id[1..]}", "conf"];

    /// <summary>Starts a server that does not run, and waits until it is ready.</summary>
    public async Task StartAsync(string id)
    {
        string[] options = OperatingSystem.IsWindows() ? ["--stop-on-stdin-eof"] : [];   // Windows has no SIGTERM.
        var node = _nodes.Start(NumberOf(id), RunningTool.LaunchOf(["node", FileOf(id), .. options]));
        _started.Enqueue(node);
        await node.SaysAsync($"raft node {id} is ready");
    }

    /// <summary>Asks a server to stop, which it does with exit status 0.</summary>
    public async Task StopAsync(string id, TimeSpan? within = null)
    {
        if (OperatingSystem.IsWindows()) this[id].EndInput();
        else this[id].Signal(Signals.Terminate);
        var ended = await this[id].EndedAsync(within);
        Assert.Equal(0, ended.Status);

        // Warnings may be there: on a busy machine a leader can miss its followers for half a second.
        Assert.DoesNotContain(" error ", ended.Error, StringComparison.Ordinal);
    }

    public Task KillAsync(string id) => this[id].KillAsync();

    public Task KillAsync(IEnumerable<string> ids) => Task.WhenAll(ids.Select(KillAsync));

    public Task StartAsync(IEnumerable<string> ids) => Task.WhenAll(ids.Select(StartAsync));

    /// <summary>Stops servers one after another.</summary>
    public async Task StopAsync(IEnumerable<string> ids)
    {
        foreach (var id in ids) await StopAsync(id);
    }

    private string Members => string.Join(", ", Ids.Select(id => $$"""{ id = {{id}}, address = "127.0.0.1:{{PortOf(id)}}" }"""));

    private async Task<Cluster> StartAllAsync(Func<string, string> more)
    {
        try
        {
            CopyFiles();
            foreach (var id in Ids) File.AppendAllText(FileOf(id), more(id));
            await Task.WhenAll(Ids.Select(StartAsync));
            return this;
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _nodes.Dispose();
        _folder.Dispose();
        if (_started.Where(node => node.ExitCode is Aborted or SegmentationFault).ToList() is [_, ..] crashed)
            throw new InvalidOperationException($"Servers crashed:\n{string.Join('\n', crashed)}");
    }

    private static int NumberOf(string id) => id[^1] - '1';

    private void CopyFiles()
    {
        _ports = FreePorts.Find(SampleServers);
        foreach (var file in Directory.EnumerateFiles(Built.Hocon, "*.conf", SearchOption.AllDirectories))
        {
            var text = SamplePort().Replace(
                File.ReadAllText(file),
                port => _ports[port.ValueSpan[^1] - '1'].ToString(CultureInfo.InvariantCulture));
            var copy = _folder[Path.GetRelativePath(Built.Hocon, file)];
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.WriteAllText(copy, text);
        }

        // The clients' files of hocon/tls include this one.
        var attempts = _timing == Timing.Patient ? Patient.Attempts : "";
        File.AppendAllText(_folder["client.conf"], Patient.Client + attempts);
        foreach (var id in Ids) File.AppendAllText(FileOf(id), Patient.Node + attempts);
    }

    [GeneratedRegex(@"\b405[1-5]\b")]
    private static partial Regex SamplePort();

    // The server may delete or rename it after its name was read.
    private static long BytesOrNone(string file)
    {
        try
        {
            return new FileInfo(file).Length;
        }
        catch (FileNotFoundException)
        {
            return 0;
        }
    }
}
