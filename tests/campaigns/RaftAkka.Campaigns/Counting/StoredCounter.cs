namespace RaftAkka.Campaigns.Counting;

/// <summary>What the journal has of an aggregate. Its answers and messages must agree with that.</summary>
/// <param name="Id">The counter.</param>
/// <param name="Marks">The marks of its events, such as "(7)(3)".</param>
/// <param name="MirrorMarks">Those of its mirror, which gets a message for each addition.</param>
internal sealed record StoredCounter(string Id, string Marks, string MirrorMarks)
{
    /// <summary>A position has one mark, so this also finds two additions with one number.</summary>
    public IEnumerable<string> ViolationsIn(IEnumerable<CounterAnswer> answers)
    {
        var marks = Marks.Split(')').SkipLast(1).Select(mark => $"{mark})").ToList();
        foreach (var addition in answers.Where(answer => answer.Counter == Id).GroupBy(answer => answer.Mark))
        {
            var position = marks.IndexOf(addition.Key) + 1;
            var numbers = string.Join(" and ", addition.Select(answer => answer.Number));
            if (position == 0)
                yield return $"{Id} has answered {addition.Key} with {numbers}, but has no such event";
            else if (addition.Any(answer => answer.Number != position))
                yield return $"{Id} has answered {addition.Key} with {numbers}, but it is event {position}";
        }

        if (MirrorMarks != Marks) yield return $"{Id} has sent {Marks}, but its mirror has {MirrorMarks}";
    }
}
