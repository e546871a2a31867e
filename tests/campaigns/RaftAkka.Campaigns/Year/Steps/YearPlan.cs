using System.Security.Cryptography;
using System.Text;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>The release of the first start, and the steps after it.</summary>
internal sealed record YearPlan(int FirstRelease, IReadOnlyList<YearStep> Steps)
{
    public static IReadOnlyList<YearStep> All { get; } =
        [.. ReleaseSteps.All, .. UpkeepSteps.All, .. MishapSteps.All, .. RestoreSteps.All];

    /// <summary>Each step once, in an order in which each finds the release that it needs.</summary>
    public static YearPlan Draw(int seed)
    {
        var random = new Random(seed);
        List<YearStep> left = [.. All];
        List<YearStep> steps = [];
        while (left.Count > 0)
        {
            // Each release that is left is a chance for the next one, or they would gather at the year's end.
            var release = 1 + steps.Count(step => step.IsRelease);
            var choices = left.Where(step => step.IsRelease || step.CanBeginWith(release)).ToList();
            var drawn = choices[random.Next(choices.Count)];
            steps.Add(drawn.IsRelease ? left.First(step => step.IsRelease) : drawn);
            left.Remove(steps[^1]);
        }

        return new(FirstRelease: 1, steps);
    }

    /// <summary>These steps; null if a name is unknown, or a step would not find its release.</summary>
    public static YearPlan? Of(IReadOnlyList<string> names)
    {
        var steps = names.Select(name => All.FirstOrDefault(step => step.Name == name))
            .OfType<YearStep>().ToList();
        if (steps.Count < names.Count) return null;

        var first = steps.FirstOrDefault(step => step.IsRelease)?.Needs ?? ReleaseSteps.Last;
        var release = first;
        foreach (var step in steps)
        {
            if (!step.CanBeginWith(release)) return null;
            if (step.IsRelease) release++;
        }

        return new(first, steps);
    }

    /// <summary>A step draws the same from a seed, whichever steps come before it.</summary>
    /// <remarks>Without the hash, neighbouring seeds would draw the same first numbers.</remarks>
    public static Random RandomOf(YearStep step, int seed) =>
        new(BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{seed} {step.Name}"))));
}
