using Microsoft.Extensions.Logging;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the PostgreSQL store to an application.</summary>
public static class PostgresServiceCollectionExtensions
{
    /// <summary>Makes <c>storage.type: postgres</c> available. The configuration decides whether the node uses it.</summary>
    public static IServiceCollection AddPostgresLogStore(this IServiceCollection services) => services.AddSingleton<PostgresStoreOpener>(
        static (directory, options, loggers) => PostgresLogStore.Open(directory, options, loggers.CreateLogger<PostgresLogStore>()));
}
