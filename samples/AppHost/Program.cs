IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);
builder.AddReplicatedState("orders", "../KeyValue", nodes: 3);
builder.Build().Run();
