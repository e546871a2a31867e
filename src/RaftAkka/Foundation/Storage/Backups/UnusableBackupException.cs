namespace RaftAkka.Backups;

/// <summary>A target answers, but its objects do not have the state that was asked for.</summary>
/// <param name="message">The facts, in complete sentences.</param>
internal class UnusableBackupException(string message) : Exception(message);

/// <summary>The objects are sound, but a wrong clock leaves open which writes precede a moment.</summary>
/// <param name="message">The facts and the nearest sound times, in complete sentences.</param>
internal sealed class MomentInDoubtException(string message) : UnusableBackupException(message);
