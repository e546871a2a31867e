namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// An erase has overtaken a read, which succeeds if it begins again. This is only the inner exception,
/// because applications know the failure as a plain <see cref="InvalidOperationException"/>.
/// </summary>
internal sealed class IdErasedException() : Exception("The id's events are gone since the read began.");
