using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Provides the values of a configuration file, and reads it again when its content changes.</summary>
/// <remarks>
/// The file is read every second and compared. Notifications of the file system would miss the files that Kubernetes mounts, which are
/// links to directories that are replaced, and files on network drives. A changed file is used when it is the same for two looks, because
/// an editor may still be writing it. If it is invalid, the values stay as they are.
/// </remarks>
internal sealed class ConsensusFileProvider(ConsensusFileSource source) : ConfigurationProvider, IDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private SettingValues? _values;
    private byte[]? _used;
    private byte[]? _changed;
    private bool _isChanging;
    private bool _hadValues;
    private string? _trouble;
    private ITimer? _timer;

    /// <summary>Why the file isn't used as it is now; null if it is. Any thread.</summary>
    public string? Trouble => Volatile.Read(ref _trouble);

    /// <inheritdoc cref="SettingValues.HiddenByComments"/>
    public IReadOnlyDictionary<string, string> HiddenByComments => Volatile.Read(ref _values)?.HiddenByComments ?? [];

    /// <summary>The file, and the line of the value with this path.</summary>
    public string PlaceOf(string path) => Volatile.Read(ref _values)?.PlaceOf(path) ?? source.Name;

    /// <inheritdoc/>
    public override void Load()
    {
        lock (_gate)
        {
            byte[]? content = ReadFile();
            if (content is null && !source.Optional)
                throw new InvalidConfigurationException($"The configuration file '{source.Name}' doesn't exist: {source.Path}");
            Use(content);
            _timer ??= TimeProvider.System.CreateTimer(
                static self => ((ConsensusFileProvider)self!).Look(), this, LookInterval, LookInterval);
        }
    }

    /// <summary>Compares the file with what was read, and uses a change that is the same as at the last look.</summary>
    internal void Look()
    {
        // The timer doesn't wait for the last look. On a mount that hangs, each one would block another thread of the pool.
        if (!_gate.TryEnter())
            return;
        try
        {
            if (!TryUseChange())
                return;
        }
        finally
        {
            _gate.Exit();
        }

        try
        {
            OnReload();
        }
        catch (AggregateException)
        {
            // Listeners of the application run in this call. If one throws, the others have been told all the same, and the timer's thread
            // must not end the process.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer?.Dispose();

    private bool TryUseChange()
    {
        byte[]? content;
        try
        {
            content = IsAsUsed() ? _used : ReadFile();
        }
        catch (InvalidConfigurationException unreadable)
        {
            _used = null;
            return IsNews(unreadable.Message);
        }

        // An optional file that never gave a value is gone, and its mistake with it.
        if (content is null && _trouble is not null && source.Optional && !_hadValues)
        {
            _isChanging = false;
            Use(null);
            return true;
        }

        if (AreSame(content, _used))
        {
            _isChanging = false;
            return false;
        }

        if (!_isChanging || !AreSame(content, _changed))
        {
            (_isChanging, _changed) = (true, content);
            return false;
        }

        _isChanging = false;
        if (content is null)
        {
            _used = null;
            return IsNews($"{source.Name} is missing: {source.Path}");
        }

        try
        {
            Use(content);
            return true;
        }
        catch (InvalidConfigurationException mistake)
        {
            return IsNews(mistake.Message);
        }
        catch (Exception unexpected)
        {
            // No file may end the process through this timer. The parser's message could quote a secret.
            return IsNews($"{source.Name} can't be read: {unexpected.GetType().Name}");
        }
    }

    private bool IsNews(string trouble)
    {
        bool isNews = _trouble != trouble;
        Volatile.Write(ref _trouble, trouble);
        return isNews;
    }

    private void Use(byte[]? content)
    {
        _used = content;
        SettingValues values = content is null ? new SettingValues(source.Name, null) : source.Read(content);

        // A redirection or a failed template leaves an empty file, which must not reset the node's settings.
        if (content is not null && values.Values.Count == 0 && _hadValues)
            throw new InvalidConfigurationException($"{source.Name} is empty. If it is meant to be, give it any key");
        _hadValues = values.Values.Count > 0;
        Volatile.Write(ref _values, values);
        Data = values.Values;
        _trouble = null;
    }

    /// <summary>Compares without a copy or an exception, because an idle node does it every second.</summary>
    private bool IsAsUsed()
    {
        try
        {
            // Unlike Exists, the attributes tell a missing file from one in a forbidden directory.
            if (_used is null)
                return _trouble is null && (int)new FileInfo(source.Path).Attributes == -1;
            using FileStream file = Open();
            Span<byte> block = stackalloc byte[4096];
            int offset = 0;
            for (int count; (count = file.Read(block)) > 0; offset += count)
            {
                if (!_used.AsSpan(offset).StartsWith(block[..count]))
                    return false;
            }

            return offset == _used.Length;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // reading it names the trouble
        }
    }

    /// <summary>The file's content; null if there is no file.</summary>
    private byte[]? ReadFile()
    {
        try
        {
            using FileStream file = Open();
            if (!file.CanSeek)
                throw new InvalidConfigurationException($"{source.Name} must be a regular file, because it is read again: {source.Path}");
            if (file.Length > ConsensusFileSource.BytesMax)
                throw new InvalidConfigurationException($"{source.Name} has more than {ConsensusFileSource.BytesMax} bytes: {source.Path}");
            using var content = new MemoryStream();
            file.CopyTo(content);
            return content.ToArray();
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new InvalidConfigurationException($"The configuration file '{source.Name}' can't be read: {error.Message}", error);
        }
    }

    private FileStream Open() => new(source.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private static bool AreSame(byte[]? a, byte[]? b) => a is null ? b is null : b is not null && a.AsSpan().SequenceEqual(b);
}
