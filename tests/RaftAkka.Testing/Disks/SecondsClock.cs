namespace RaftAkka.Testing.Disks;

/// <summary>A stopwatch that a played backup target moves on, to seem slow.</summary>
internal sealed class SecondsClock : TimeProvider
{
    public long Seconds { get; set; }

    public override long TimestampFrequency => 1;

    public override long GetTimestamp() => Seconds;
}
