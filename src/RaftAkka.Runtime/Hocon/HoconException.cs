namespace RaftAkka.Hocon;

/// <summary>The place in a file where something is written.</summary>
/// <param name="File">The path of the file.</param>
/// <param name="Line">The line, from 1; 0 for the whole file.</param>
internal readonly record struct HoconOrigin(string File, int Line)
{
    public override string ToString() => $"{Path.GetFileName(File)}, line {Line}";
}

/// <summary>A file is not valid HOCON, or exceeds a limit.</summary>
internal sealed class HoconException(HoconOrigin origin, string message) : Exception(message)
{
    public HoconOrigin Origin { get; } = origin;
}
