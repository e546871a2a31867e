using RaftAkka.Log;

namespace RaftAkka.Server.State;

/// <summary>
/// The backup target as an empty server sees it. No method waits for the target or the disk. A task that
/// fails has the facts in its exception's message.
/// </summary>
internal interface IRestoreSource
{
    /// <summary>Finds out whether the target has anything of this group.</summary>
    Task<bool> HasBackupsAsync();

    /// <summary>Restores the moment that the settings name, beside the server's empty log.</summary>
    /// <returns>What was restored, in sentences.</returns>
    Task<string> PrepareAsync(LogIdentity identity);

    /// <summary>Lets the prepared data replace the log at its next start, if that is still empty.</summary>
    void Adopt();

    /// <summary>Ends a preparation, and deletes its data, unless that was adopted.</summary>
    void Discard();
}
