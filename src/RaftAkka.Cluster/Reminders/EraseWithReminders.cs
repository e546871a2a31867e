using RaftAkka.Client;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Erases a persistence id together with the reminders of its entity.</summary>
public static class EraseWithReminders
{
    /// <summary>
    /// As <see cref="RaftPersistence.EraseAsync(string, string, CancellationToken)"/>, and also removes
    /// all reminders of a recipient, even if the id does not exist.
    /// </summary>
    /// <param name="persistence">The extension of the actor system.</param>
    /// <param name="persistenceId">The id to erase.</param>
    /// <param name="recipient">The entity or actor that has that id.</param>
    /// <param name="journalPluginId">The path of the section of the id's journal.</param>
    /// <param name="cancellationToken">Ends the wait. The erase may then be unfinished.</param>
    /// <returns>Whether the id existed.</returns>
    /// <exception cref="OutcomeUnknownException">The erase may be unfinished. Call again.</exception>
    /// <exception cref="RaftClientException">
    /// For any other client error: the erase has removed nothing.
    /// </exception>
    public static Task<bool> EraseAsync(
        this RaftPersistence persistence, string persistenceId, Recipient recipient,
        string journalPluginId = RaftPersistence.JournalPluginId,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(persistence);
        ArgumentNullException.ThrowIfNull(recipient);
        var system = persistence.System;
        var journal = JournalConnection.Of(system, RaftReminders.Get(system).Settings.Journal).Client;
        var named = new NamedRecipient(journal, recipient.ToString());
        return persistence.EraseAsync(persistenceId, named, journalPluginId, cancellationToken);
    }
}
