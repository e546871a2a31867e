using System.Reflection;
using Xunit.Sdk;

namespace RaftAkka.Testing;

/// <summary>A theory's cases: each number from the first to the last, as a seed or a step.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class NumbersAttribute(int first, int last) : DataAttribute
{
    /// <summary>For seeds: how many of them every commit runs, as a <see cref="Sweep"/>. Default: all.</summary>
    public int Part { get; set; } = last - first + 1;

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        Enumerable.Range(first, Sweep.Of(last - first + 1, Part)).Select(number => new object[] { number });
}
