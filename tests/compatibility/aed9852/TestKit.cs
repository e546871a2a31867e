using Akka.TestKit.Xunit2;
using RaftAkka.Protocol;

namespace RaftAkka.Tests
{
    /// <summary>
    /// The client asks to connect again after 20 ms, as it did in the release. One of its tests ignores the
    /// repetitions only after it has got the first question, which is too late on a busy machine.
    /// </summary>
    public abstract class AskedOnce : TestKit
    {
        private int _questions;

        protected AskedOnce() => IgnoreMessages<ConnectClient>(_ => ++_questions > 1);
    }
}

namespace RaftAkka.Tests.Examples
{
    /// <summary>Replaces Akka's class in the release's examples, whose sources stay unchanged.</summary>
    public abstract class TestKit : AskedOnce;
}
