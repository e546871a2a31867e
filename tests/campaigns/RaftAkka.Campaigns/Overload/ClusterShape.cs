namespace RaftAkka.Campaigns.Overload;

/// <summary>What no overload may change.</summary>
/// <param name="Members">The members that are up in the view of every copy.</param>
/// <param name="StoreTerm">The term of the store's leader.</param>
/// <param name="JournalTerm">The term of the journal's leader.</param>
internal sealed record ClusterShape(string[] Members, long StoreTerm, long JournalTerm)
{
    public IEnumerable<string> LossesSince(ClusterShape before)
    {
        foreach (var member in before.Members.Except(Members)) yield return $"the member {member} was lost";
        if (StoreTerm != before.StoreTerm)
            yield return $"the store has lost its leader: term {before.StoreTerm} became {StoreTerm}";
        if (JournalTerm != before.JournalTerm)
            yield return $"the journal has lost its leader: term {before.JournalTerm} became {JournalTerm}";
    }
}
