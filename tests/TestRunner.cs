namespace ReplicatedState;

/// <summary>xUnit runs tests by starting their project's program. A project with a program of its own passes these calls on.</summary>
internal static class TestRunner
{
    public static bool IsCalled(string[] arguments) =>
        arguments is ["@@", _] || arguments.Contains("-assemblyInfo") || arguments.Contains("-automated");

    public static int Run(string[] arguments) => Xunit.Runner.InProc.SystemConsole.ConsoleRunner.Run(arguments).GetAwaiter().GetResult();
}
