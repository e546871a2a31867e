namespace RaftAkka.Backups;

/// <summary>A target answers, but its objects do not have the state that was asked for.</summary>
/// <param name="message">The facts, in complete sentences.</param>
internal sealed class UnusableBackupException(string message) : Exception(message);
