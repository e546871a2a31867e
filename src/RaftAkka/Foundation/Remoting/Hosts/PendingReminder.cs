namespace RaftAkka.Hosts;

/// <summary>What RaftAkka.TestKit knows of a reminder that is not acknowledged.</summary>
/// <param name="Id">New for each repetition and each replacement.</param>
/// <param name="Due">Its time.</param>
/// <param name="Name">Its key and its recipient, for an error.</param>
internal sealed record PendingReminder(Guid Id, DateTimeOffset Due, string Name);
