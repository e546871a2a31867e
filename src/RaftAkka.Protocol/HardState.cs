namespace RaftAkka.Protocol;

/// <summary>A server's persistent state besides its log (figure 2).</summary>
/// <param name="Term">The latest term that the server has seen.</param>
/// <param name="Vote">The server's vote in that term; null if it has not voted.</param>
internal readonly record struct HardState(Term Term, ServerId? Vote);
