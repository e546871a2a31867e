namespace RaftAkka.Cluster.Tests.Entities.Generated;

/// <summary>How a command reaches the code that stores its events.</summary>
internal enum Route { Direct, Awaits, Piped, Stashed }

internal enum CommandFault
{
    None, Refused, HandlerThrows, ApplyThrows, ApplyThrowsAndIsCaught, WriteRejected, WriteFails,
    CallbackThrows,
}

/// <summary>What happens in the first attempt of a message.</summary>
internal enum MessageFault { None, ThrowsBeforeStore, ThrowsAfterStore, ApplyThrows, WriteRejected, Stashed }

internal abstract record LedgerCommand(string Id);

/// <summary>Stores some events with its token, and perhaps a message for another ledger.</summary>
internal sealed record Post(
    string Id, string Token, int Events, Route Route, CommandFault Fault, bool CallbackAwaits,
    bool SwitchesBehaviour, Letter? Letter) : LedgerCommand(Id);

internal sealed record Describe(string Id) : LedgerCommand(Id);

/// <summary>Asks for an error that Akka's JSON would turn into a success.</summary>
internal sealed record Judge(string Id) : LedgerCommand(Id);

internal sealed record Letter(string To, string Token, bool Awaits, MessageFault Fault);

internal abstract record LedgerEvent(string Token);

internal sealed record Posted(string Token) : LedgerEvent(Token);

internal sealed record Switched(string Token) : LedgerEvent(Token);

/// <summary>A letter was handled by the behaviour after so many switches.</summary>
internal sealed record Received(string Token, int Switches) : LedgerEvent(Token);

internal sealed record Unappliable(string Token) : LedgerEvent(Token);

internal sealed record Unwritable(string Token) : LedgerEvent(Token);
