namespace RaftAkka.Persistence.Formats;

/// <summary>The result of a <see cref="JournalCommand"/>.</summary>
internal abstract record JournalReply;

/// <summary>The command is applied, and there is nothing more to say.</summary>
internal sealed record Done : JournalReply
{
    public static readonly Done Instance = new();
}

/// <summary>The command was not applied. Each reason has a type, and a code on the wire.</summary>
internal abstract record JournalRefusal : JournalReply;

/// <summary>An import has closed the journal to applications.</summary>
internal sealed record ImportUnfinished : JournalRefusal;
