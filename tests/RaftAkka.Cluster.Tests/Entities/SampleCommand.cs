// Many applications begin as a sample with such a namespace.
namespace Akka.Samples.Notes;

internal sealed record SampleCommand;
