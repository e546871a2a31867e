using Akka.Actor;
using RaftAkka.KeyValue.Actors;

namespace Manual;

[Needs(Need.RealTime)]
public sealed class GreeterTests : Akka.TestKit.Xunit2.TestKit
{
    [Xunit.Fact]
    public void The_greeting_comes_from_the_store()
    {
        var store = CreateTestProbe();
        Sys.ActorOf(Props.Create(() => new Greeter(store))).Tell("ann");   // Your actor.
        store.ExpectMsg(new Get("greeting"));
        store.Reply(new GetResult("greeting", "hello"));
        ExpectMsg("hello, ann");
    }
}
