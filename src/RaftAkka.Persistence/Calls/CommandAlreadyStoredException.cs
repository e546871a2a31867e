using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Rejects a write whose command id the persistence id has already. The writer knows all stored events,
/// because it would otherwise get a <see cref="WriterConflictException"/>.
/// </summary>
[SuppressMessage("Design", "CA1064", Justification = "The entity handles it; no application sees it.")]
internal sealed class CommandAlreadyStoredException(string persistenceId) : Exception(
    $"The journal has events of \"{persistenceId}\" with this command's id, so it has stored no others.");
