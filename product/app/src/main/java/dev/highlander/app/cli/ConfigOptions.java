package dev.highlander.app.cli;

import ch.qos.logback.classic.Level;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.LogFormat;
import dev.highlander.resources.internal.config.IncludeSource;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that reads a configuration. They override the environment and the file. */
public final class ConfigOptions {
    @Option(names = "--id", paramLabel = "NAME", description = "This controller's identity. Default: the host name.")
    @Nullable
    String id;

    @Option(names = "--tenant", paramLabel = "NAME", description = "The tenant: the group of controllers that share a leader. Default: default.")
    @Nullable
    String tenant;

    @Option(names = {"-n",
        "--namespace"}, paramLabel = "NAME", description = "Namespace of workloads that name none. Default: default.")
    @Nullable
    String namespace;

    @Option(names = "--all-namespaces", paramLabel = "BOOLEAN", arity = "0..1", fallbackValue = "true", description = "Serve custom resources without a tenant label in every namespace. Default: only in --namespace; up serves all.")
    @Nullable
    String allNamespaces;

    @Option(names = "-A", description = "The same as --all-namespaces.")
    boolean everywhere;

    @Option(names = "--prune", paramLabel = "BOOLEAN", arity = "0..1", fallbackValue = "true", description = "Remove workloads that the file no longer lists. Default: true; for up without --config, only where no other file has run.")
    @Nullable
    String prune;

    @Option(names = "--cluster-name", paramLabel = "NAME", description = "The cluster's name in labels and metrics. Default: default.")
    @Nullable
    String clusterName;

    @Option(names = "--port", paramLabel = "PORT", description = "The console's port; 0 picks a free one. Default: 8080.")
    @Nullable
    String port;

    @Option(names = "--console-bind", paramLabel = "ADDRESS", description = "The console's listen address; a non-loopback address requires a token file or a client CA. Default: 127.0.0.1.")
    @Nullable
    String consoleBind;

    @Option(names = "--console-read-token-file", paramLabel = "FILE", description = "A file of tokens, one on each line, for the console's read role.")
    @Nullable
    String consoleReadTokens;

    @Option(names = "--console-operate-token-file", paramLabel = "FILE", description = "A file of tokens, one on each line, for the console's operate role.")
    @Nullable
    String consoleOperateTokens;

    @Option(names = "--console-token-dir", paramLabel = "DIR", description = "A folder with further token files for both roles, named read and operate.")
    @Nullable
    String consoleTokenDir;

    @Option(names = "--console-users-file", paramLabel = "FILE", description = "A file of the console's users, with a name, a role and a token on each line.")
    @Nullable
    String consoleUsers;

    @Option(names = "--console-local-token-file", paramLabel = "FILE", description = "A further token file for the operate role. `up --require-token` sets it to its console-token.")
    @Nullable
    String consoleLocalToken;

    @Option(names = "--console-tls-dir", paramLabel = "DIR", description = "A directory with the console's tls.crt and tls.key. Default: none, plain HTTP.")
    @Nullable
    String consoleTls;

    @Option(names = "--console-client-ca", paramLabel = "FILE", description = "The CA of client certificates (mTLS), whose role is O=highlander:read or O=highlander:operate.")
    @Nullable
    String consoleClientCa;

    @Option(names = "--console-open-metrics", paramLabel = "BOOLEAN", arity = "0..1", fallbackValue = "true", description = "Serve metrics without authentication.")
    @Nullable
    String consoleOpenMetrics;

    @Option(names = "--log-level", paramLabel = "LEVEL", description = "The level of the log on standard error: debug, info, warn or error. Default: warn.")
    @Nullable
    String logLevel;

    /**
     * Reads the configuration: these options, this process's environment, and a file.
     *
     * @param file the file, or null for the default location
     * @param more the values of other options, by flag; this class's options override them
     * @throws UserError with a line for each problem
     */
    public LoadedConfig load(@Nullable Path file, Map<String, String> more) {
        return load(file, more, null);
    }

    /** The same with another source of included files, unless that is null. */
    public LoadedConfig load(@Nullable Path file, Map<String, String> more, @Nullable IncludeSource includes) {
        Map<String, String> flags = new LinkedHashMap<>(more);
        flags.putAll(given());
        LoadedConfig loaded = Configuration.load(file, flags, includes);
        if (logLevel != null) {
            PlainLog.setLevel(Level.valueOf(logLevel));
        }
        if (loaded.config().logging().format() == LogFormat.json) {
            JsonLines.begin();
        }
        return loaded;
    }

    private Map<String, String> given() {
        Map<String, String> flags = new LinkedHashMap<>();
        put(flags, "--id", id);
        put(flags, "--tenant", tenant);
        put(flags, "--namespace", namespace);
        put(flags, "--all-namespaces", everywhere ? "true" : allNamespaces);
        put(flags, "--prune", prune);
        put(flags, "--cluster-name", clusterName);
        put(flags, "--port", port);
        put(flags, "--console-bind", consoleBind);
        put(flags, "--console-read-token-file", consoleReadTokens);
        put(flags, "--console-operate-token-file", consoleOperateTokens);
        put(flags, "--console-token-dir", consoleTokenDir);
        put(flags, "--console-users-file", consoleUsers);
        put(flags, "--console-local-token-file", consoleLocalToken);
        put(flags, "--console-tls-dir", consoleTls);
        put(flags, "--console-client-ca", consoleClientCa);
        put(flags, "--console-open-metrics", consoleOpenMetrics);
        put(flags, "--log-level", logLevel);
        return flags;
    }

    /** Adds an option to the map of flags, if it was given. */
    public static void put(Map<String, String> flags, String flag, @Nullable String value) {
        if (value != null) {
            flags.put(flag, value);
        }
    }
}
