namespace RaftAkka.Tool.Shell;

/// <summary>The node processes that the shell controls.</summary>
internal interface ILocalNodes
{
    /// <summary>Checks that a node exists.</summary>
    /// <exception cref="Cli.ToolException">There is no such node.</exception>
    void Require(string id);

    /// <summary>Kills a node immediately (kill −9), and waits for the end of its process.</summary>
    /// <exception cref="Cli.ToolException">There is no such node, or it is not running.</exception>
    Task KillAsync(string id);

    /// <summary>Flips a bit in the log of a node that is not running.</summary>
    /// <returns>The file and the place.</returns>
    /// <exception cref="Cli.ToolException">The node has no log.</exception>
    string Damage(string id);

    /// <summary>Starts a node that is not running, and waits until it is ready.</summary>
    /// <exception cref="Cli.ToolException">There is no such node, it is already running, or it does not start.</exception>
    Task StartAsync(string id, CancellationToken stop);

    /// <summary>Starts a new node, and waits until it is ready to join the cluster.</summary>
    /// <returns>The id and address of the node.</returns>
    /// <exception cref="Cli.ToolException">
    /// The cluster already has the maximum number of nodes, or the node does not start.
    /// </exception>
    Task<(string Id, string Address)> AddAsync(CancellationToken stop);

    /// <summary>Stops a node that was removed from the cluster, and deletes its configuration.</summary>
    /// <exception cref="Cli.ToolException">There is no such node.</exception>
    Task RemoveAsync(string id);
}
