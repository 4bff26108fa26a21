IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);
builder.AddReplicatedState("orders", nodes: 3);
builder.Build().Run();
