namespace RaftAkka.Views;

/// <summary>How far this instance's file of a view has got.</summary>
/// <param name="Name">The view's name.</param>
/// <param name="IsBuilt">
/// Whether the file has reached the journal's end since it was opened or begun. A file that was built
/// before a restart also counts once it is stuck at an event.
/// </param>
/// <param name="Offset">The file has the rows of all events up to this offset.</param>
/// <param name="LastOffset">The journal's last offset, as far as the instance knows.</param>
/// <param name="Lag">The age of the oldest event that it has read and not handled; zero at the end.</param>
/// <param name="Failure">Why it is stuck, as a sentence; null if it is not.</param>
public sealed record ViewStatus(
    string Name, bool IsBuilt, long Offset, long LastOffset, TimeSpan Lag, string? Failure);

/// <summary>A view cannot answer in time. The message says how far it has got, and what fails.</summary>
public sealed class ViewUnavailableException(string message) : Exception(message);
