using RaftAkka.Log;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Up;

/// <summary>
/// The directory of a local cluster: a configuration file, a log file and data for each node, and a file for
/// clients. It outlives the run. Only one run can use it at a time.
/// </summary>
internal sealed class UpDirectory : IDisposable
{
    public const int NodesMax = 9;

    private const int NodesDefault = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly OpenFile _lock;
    private IReadOnlyList<UpNode> _nodes;

    private UpDirectory(string path, OpenFile lockFile, IReadOnlyList<UpNode> nodes) =>
        (Path, _lock, _nodes) = (path, lockFile, nodes);

    public string Path { get; }

    public IReadOnlyList<string> Ids => [.. _nodes.Select(node => node.Id)];

    public string ClientFile => ClientFileIn(Path);

    public string ConfigFile(string id) => System.IO.Path.Combine(Path, $"{id}.conf");

    public string LogFile(string id) => System.IO.Path.Combine(Path, $"{id}.log");

    /// <summary>Locks a directory, and writes its files if they are missing or their ports are in use.</summary>
    /// <param name="arguments">The directory and the number of nodes.</param>
    /// <param name="timeout">How long to wait for ports that the nodes of an earlier run may still use.</param>
    /// <param name="stop">Cancels the wait.</param>
    /// <exception cref="ToolException">
    /// Another run uses the directory, or it has a different number of nodes.
    /// </exception>
    public static async Task<UpDirectory> OpenAsync(
        UpArguments arguments, TimeSpan timeout, CancellationToken stop)
    {
        var path = System.IO.Path.GetFullPath(arguments.Directory);
        var lockFile = Lock(path);
        try
        {
            var nodes = UpFiles.NodesIn(path);
            if (nodes is not null && arguments.Nodes is { } wanted && wanted != nodes.Count)
                throw ToolException.Usage(
                    $"{path} contains a cluster of {nodes.Count} servers, but --nodes is {wanted}. "
                        + "Omit --nodes, or choose another --dir.");

            var isNewlyEncrypted = arguments.Tls && UpFiles.CreateCertificates(path);
            if (isNewlyEncrypted && nodes is not null) UpFiles.Write(path, nodes);
            if (nodes is null || !await WaitForPortsAsync(nodes, timeout, stop))
            {
                nodes = OnFreePorts(nodes ?? [.. Enumerable.Range(1, arguments.Nodes ?? NodesDefault)
                    .Select(number => new UpNode(UpFiles.Id(number), Port: 0, Joins: false))]);
                UpFiles.Write(path, nodes);
            }

            return new UpDirectory(path, lockFile, nodes);
        }
        catch
        {
            lockFile.Dispose();
            throw;
        }
    }

    /// <summary>Writes the files of a new node, which joins the cluster.</summary>
    /// <exception cref="ToolException">The cluster already has the maximum number of nodes.</exception>
    public UpNode Add()
    {
        if (_nodes.Count >= NodesMax) throw ToolException.Failed($"the cluster already has the maximum of {NodesMax} servers");

        var node = new UpNode(UpFiles.NewId(Path), FreePorts.Find(1)[0], Joins: true);
        Change([.. _nodes, node]);
        return node;
    }

    /// <summary>Deletes the configuration of a node. Its data remains, so that its id is not used again.</summary>
    public void Remove(string id)
    {
        Change([.. _nodes.Where(node => node.Id != id)]);
        UpFiles.Delete(Path, id);
    }

    public void Dispose() => _lock.Dispose();

    private void Change(IReadOnlyList<UpNode> nodes)
    {
        UpFiles.Write(Path, nodes);
        _nodes = nodes;
    }

    private static IReadOnlyList<UpNode> OnFreePorts(IReadOnlyList<UpNode> nodes) =>
        [.. nodes.Zip(FreePorts.Find(nodes.Count), (node, port) => node with { Port = port })];

    private static string ClientFileIn(string path) => System.IO.Path.Combine(path, UpFiles.Client);

    private static OpenFile Lock(string path)
    {
        try
        {
            DirectoryHandle.Create(path);
            var file = OwnFiles.Open(System.IO.Path.Combine(path, "up.lock"));
            if (file.TryLock()) return file;

            file.Dispose();
            throw ToolException.Usage(
                $"The directory {path} cannot be used: another 'raftakka up' uses it. Stop that one, or choose another --dir.");
        }
        catch (DiskException refused)
        {
            throw new ToolException(
                ExitCode.Usage, $"The directory {path} cannot be used: {refused.Message}. {refused.Advice}", refused);
        }
    }

    private static async Task<bool> WaitForPortsAsync(
        IReadOnlyList<UpNode> nodes, TimeSpan timeout, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(PollInterval);
        for (var pollsLeft = (int)(timeout / PollInterval); !nodes.All(node => FreePorts.IsFree(node.Port)); pollsLeft--)
        {
            if (pollsLeft <= 0) return false;
            await timer.WaitForNextTickAsync(stop);
        }
        return true;
    }
}
