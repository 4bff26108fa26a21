using JobQueueSample;
using Microsoft.AspNetCore.Mvc;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.AddReplicatedState().AddStateMachine<Jobs>();
builder.Services.AddSingleton<Mailer>().AddHostedService<Worker>();
builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Insert(0, JobJson.Default));

WebApplication app = builder.Build();
app.UseReplicatedStateProblems();
app.MapReplicatedState();
app.MapPost("/jobs", ValueTask<Job> (string recipient, int? seconds, [FromHeader(Name = "Idempotency-Key")] Guid? key, IJobsClient jobs) =>
    (key is null ? jobs : jobs.WithIdempotencyKey($"{key}")).EnqueueAsync(recipient, TimeSpan.FromSeconds(seconds ?? 0)));
app.MapGet("/jobs/{id}", async Task<IResult> (long id, IJobsClient jobs) =>
    await jobs.FindAsync(id) is { } job ? Results.Ok(job) : Results.NotFound());
await app.RunAsync();
