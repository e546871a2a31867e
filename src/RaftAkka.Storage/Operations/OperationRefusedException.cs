namespace RaftAkka.Operations;

/// <summary>An operation was refused because it is impossible or harmful. Nothing was changed.</summary>
internal sealed class OperationRefusedException(string message) : Exception(message);
