using Microsoft.AspNetCore.Http;

namespace ReplicatedState.AspNetCore.Dashboard;

/// <summary>Serves the files of the folder <c>Page</c>, which are embedded in the assembly.</summary>
internal static class DashboardFiles
{
    /// <summary>Only the node's own files run, no other site can frame the page, and no script can turn text into markup.</summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    public static async Task AnswerAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        string? file = (string?)context.Request.RouteValues["file"];
        if (file is null && !context.Request.Path.Value!.EndsWith('/'))
        {
            // All addresses are relative, so that the page works under any prefix, also one that a proxy removes.
            response.Redirect("ui/");
            return;
        }

        file ??= "index.html";
        using Stream? content = typeof(DashboardFiles).Assembly.GetManifestResourceStream($"dashboard/{file}");
        if (content is null)
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        response.ContentType = Path.GetExtension(file) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/html; charset=utf-8",
        };
        response.ContentLength = content.Length;
        response.Headers.ContentSecurityPolicy = Policy;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.CacheControl = "no-cache";
        await content.CopyToAsync(response.Body, context.RequestAborted).ConfigureAwait(false);
    }
}
