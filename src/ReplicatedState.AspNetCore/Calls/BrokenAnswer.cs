using Microsoft.AspNetCore.Http;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>Marks a request that failed after its status was sent.</summary>
internal sealed class BrokenAnswer
{
    /// <summary>Breaks the connection, which is the only way left to tell the caller.</summary>
    public static void BreakOff(HttpContext context)
    {
        context.Features.Set(new BrokenAnswer());
        context.Abort();
    }
}
