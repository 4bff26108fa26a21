using Microsoft.Extensions.Logging;

namespace ReplicatedState.Runtime.Administration;

/// <summary>
/// Records how each order of this node ended. That includes orders from the application's code, and those whose caller didn't wait.
/// </summary>
internal sealed partial class OrderAudit(ILogger logger)
{
    /// <summary>The same request, recorded when it ends.</summary>
    public AdministrationRequest Watch(AdministrationRequest request) => new Audited(request, this);

    // Messages repeat names that callers chose. With line breaks those could forge further records.
    private void Record(AdministrationOrder order, AdministrationOutcome outcome)
    {
        string subject = (order.Member ?? order.Group ?? "").ReplaceLineEndings(" ");
        string message = outcome.Message.ReplaceLineEndings(" ");
        Ended(order.Action, subject, outcome.Status, message);
    }

    [LoggerMessage(50, LogLevel.Information, "{Action}({Subject}) ended as {Status}: {Result}")]
    private partial void Ended(AdministrationAction action, string subject, AdministrationStatus status, string result);

    private sealed class Audited(AdministrationRequest request, OrderAudit audit) : AdministrationRequest(request.Order)
    {
        public override void Complete(AdministrationOutcome outcome)
        {
            audit.Record(Order, outcome);
            request.Complete(outcome);
        }
    }
}
