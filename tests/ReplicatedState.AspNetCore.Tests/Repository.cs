namespace ReplicatedState.AspNetCore.Tests;

/// <summary>The files of the repository in which the tests run.</summary>
internal static class Repository
{
    public static string PathOf(string relative)
    {
        string? directory = AppContext.BaseDirectory;
        while (directory is not null && !File.Exists(Path.Combine(directory, "ReplicatedState.sln")))
            directory = Path.GetDirectoryName(directory);
        return Path.Combine(directory ?? throw new InvalidOperationException("The tests don't run inside the repository."), relative);
    }

    public static string Read(string relative) => File.ReadAllText(PathOf(relative));

    /// <summary>A sample's program, built in the same configuration as these tests.</summary>
    public static string Sample(string name)
    {
        DirectoryInfo output = new(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar));
        return PathOf($"samples/{name}/bin/{output.Parent!.Name}/{output.Name}/{name}.dll");
    }
}
