using RaftAkka.Client;

namespace RaftAkka.TestKit.Users;

/// <summary>A command or query as its caller saw it. Times count the beginnings and ends of all calls.</summary>
internal sealed class RecordedCall(string user, ClientCallKind kind, byte[] body, long called)
{
    public ClientCallKind Kind => kind;

    public byte[] Body => body;

    public long Called => called;

    /// <summary>Whether the call is a query that may see a state of any age.</summary>
    public bool IsStale { get; init; }

    /// <summary>The result or answer; null if the caller got none.</summary>
    public byte[]? Result { get; set; }

    /// <summary>When the caller got <see cref="Result"/>.</summary>
    public long Returned { get; set; } = long.MaxValue;

    /// <summary>Whether the caller was told that the command will never be applied.</summary>
    public bool IsRefused { get; set; }

    public override string ToString() => $"{user} called {Printable.Of(body)} and got {Printable.Of(Result)}";
}
