namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Reads the callers below <c>admin_api.users</c>: one section for each, whose name is the caller's.</summary>
internal static class UserReader
{
    private static readonly string[] Section = [KeyName.Normalize("admin_api"), KeyName.Normalize("users")];

    /// <summary>Gives a variable's value the name that an earlier source has for its caller: a variable can't contain '-' or '.'.</summary>
    public static ConfiguredValue WithKnownName(ConfiguredValue value, IEnumerable<ConfiguredValue> earlier)
    {
        if (value.Origin is not (ConfigurationLayers.OwnVariables or ConfigurationLayers.HostVariables)
            || !value.NormalizedPath.StartsWith($"{Section[0]}.{Section[1]}.", StringComparison.Ordinal))
            return value;
        ConfiguredValue? known = earlier.FirstOrDefault(other => SectionOf(other) == SectionOf(value));
        return known is null ? value : new ConfiguredValue([.. known.Segments.SkipLast(1), value.Segments[^1]], value.Text, value.Origin);

        static string SectionOf(ConfiguredValue value) => value.NormalizedPath[..(value.NormalizedPath.LastIndexOf('.') + 1)];
    }

    /// <summary>Reads a value; false if it belongs to another section.</summary>
    public static bool TryRead(ConfiguredValue value, ConsensusOptions into, ConfigurationReport report)
    {
        if (value.Segments.Count < 2
            || KeyName.Normalize(value.Segments[0]) != Section[0]
            || KeyName.Normalize(value.Segments[1]) != Section[1])
            return false;
        if (value.Segments.Count < 4)
        {
            report.Refuse(
                $"'{value.WrittenPath}' is no caller: write admin_api.users.NAME.role and admin_api.users.NAME.api_key "
                + $"(in {value.Origin})");
            return true;
        }

        // The configuration takes each colon for the end of a section, also in a subject such as system:serviceaccount:shop:billing.
        string name = string.Join(':', value.Segments.Skip(2).SkipLast(1));
        UserEntry? user = into.AdminApi.Users.FirstOrDefault(known => known.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (user is null)
            into.AdminApi.Users.Add(user = new UserEntry { Name = name });
        switch (KeyName.Normalize(value.Segments[^1]))
        {
            case "role":
                user.Role = value.Text.Trim();
                break;
            case "apikey":
                user.ApiKey = value.Text.Trim();
                break;
            default:
                report.Refuse($"there is no key '{value.WrittenPath}': a caller has a role and an api_key (in {value.Origin})");
                break;
        }

        return true;
    }
}
