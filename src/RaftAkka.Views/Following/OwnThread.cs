namespace RaftAkka.Views.Following;

/// <summary>
/// Runs work that blocks for seconds. After a call to the journal, a view continues on the client's thread,
/// which has to complete the application's other calls next.
/// </summary>
internal static class OwnThread
{
    public static Task RunAsync(Action work) => Task.Factory.StartNew(
        work, CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);
}
