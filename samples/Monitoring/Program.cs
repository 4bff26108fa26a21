using KeyValueSample;
using OpenTelemetry;
using OpenTelemetry.Trace;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.AddReplicatedState().AddStateMachine<KeyValueStore>();
builder.Services.AddOpenTelemetry()
    .WithMetrics(metrics => metrics.AddMeter("ReplicatedState"))
    .WithTracing(tracing => tracing.AddSource("ReplicatedState").AddAspNetCoreInstrumentation())
    .UseOtlpExporter();

WebApplication app = builder.Build();
app.MapReplicatedState();
app.MapReplicatedStateCalls();
await app.RunAsync();
