using Microsoft.AspNetCore.Builder;
using RaftAkka.AspNetCore;

namespace Counting;

/// <summary>The calls in docs/operating/operations.md.</summary>
public static class LivePageRoute
{
    public static void OnPrivatePort(WebApplication app)
    {
        app.MapRaftPage(port: 5100);   // http://localhost:5100/raft/
    }

    public static void BehindLogin(WebApplication app)
    {
        app.MapRaftPage().RequireAuthorization("operators");
    }
}
