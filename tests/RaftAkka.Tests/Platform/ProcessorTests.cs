using System.Runtime.InteropServices;
using RaftAkka.Platform;

namespace RaftAkka.Tests.Platform;

public sealed class ProcessorTests
{
    [Theory]
    [InlineData(Architecture.X64, true), InlineData(Architecture.Arm64, true)]
    [InlineData(Architecture.Ppc64le, false), InlineData(Architecture.S390x, false)]
    public void Linux_is_refused_where_its_system_calls_differ(Architecture processor, bool isSupported) =>
        Assert.Equal(isSupported, FileSystems.ForLinux(processor) is not null);
}
