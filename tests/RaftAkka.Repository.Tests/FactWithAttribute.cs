namespace RaftAkka.Repository.Tests;

/// <summary>A test that is skipped if a program is not on the PATH.</summary>
internal sealed class FactWithAttribute : FactAttribute
{
    public FactWithAttribute(string program)
    {
        var folders = Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [];
        if (!folders.Any(folder => File.Exists(Path.Combine(folder, program))))
            Skip = $"it needs {program}, which .ci/run installs";
    }
}
