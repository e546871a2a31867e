using Microsoft.AspNetCore.Http;

namespace RaftAkka.AspNetCore;

/// <summary>A status of HTTP, and the reason for it in plain text.</summary>
internal sealed record Refusal(int Status, string Reason)
{
    public Task SendAsync(HttpContext context)
    {
        context.Response.StatusCode = Status;
        if (Reason is "") return Task.CompletedTask;

        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsync($"{Reason}\n", context.RequestAborted);
    }
}
