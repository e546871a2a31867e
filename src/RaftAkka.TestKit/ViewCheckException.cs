namespace RaftAkka.TestKit;

/// <summary>
/// A view has failed <c>JournalTestKit.CheckViewAsync</c>. The message shows the rows that differ, or
/// says why none were compared.
/// </summary>
public sealed class ViewCheckException : Exception
{
    internal ViewCheckException(string message)
        : base(message)
    {
    }
}
