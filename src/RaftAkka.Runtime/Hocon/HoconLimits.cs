namespace RaftAkka.Hocon;

/// <summary>The limits of a file together with its includes. They bound time, memory and stack.</summary>
internal static class HoconLimits
{
    public const int CharactersMax = 1 << 20;
    public const int FilesMax = 256;
    public const int KeyLengthMax = 1024;

    /// <summary>Sections, lists and includes inside each other.</summary>
    public const int DepthMax = 64;

    /// <summary>Values as written, and again after substitution.</summary>
    public const int ValuesMax = 50_000;

    /// <summary>Substitutions of which each needs the next, such as <c>+=</c> for one key.</summary>
    public const int ChainMax = 1_000;

    /// <summary>Characters, list elements and definitions that substitution copies or visits.</summary>
    public const int StepsMax = 4_000_000;
}
