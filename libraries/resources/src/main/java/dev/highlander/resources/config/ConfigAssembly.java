package dev.highlander.resources.config;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Spans;
import java.net.InetAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Merges the sources of a controller's configuration. For each setting, a flag overrides an environment variable, which
 * overrides the file, which overrides the default.
 */
final class ConfigAssembly {
    private static final String PREFIX = "HIGHLANDER_";
    /** Variables that only the client commands read. A controller does not report them as unknown. */
    private static final Set<String> OF_CLIENTS = Set.of("URL", "TOKEN", "TOKEN_FILE", "CA_FILE", "CLIENT_CERTIFICATE",
            "CLIENT_KEY");
    /**
     * The default TTL with Raft. It covers three election timeouts, so a pod that is briefly throttled keeps its lease.
     */
    private static final Duration RAFT_TTL = Duration.ofSeconds(1);
    private static final Duration SHORTEST_TTL = Duration.ofMillis(500);
    private static final Duration SHORTEST_GRACE = Duration.ofSeconds(1);
    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(10);

    private final FileContent file;
    private final ConfigSources sources;
    private final Problems problems;

    ConfigAssembly(FileContent file, ConfigSources sources, Problems problems) {
        this.file = file;
        this.sources = sources;
        this.problems = problems;
    }

    /** The configuration; nothing if a setting is wrong. Workloads are read even then, so that their faults are found too. */
    Optional<HighlanderConfig> assemble(WorkloadSections workloads, boolean workloadsComplete) {
        warnOfUnknownVariables();
        String namespace = read(Setting.NAMESPACE, "default", formatted(Format.NAME), Format.NAME.expected());
        StorageType storage = read(Setting.STORAGE_TYPE, StorageType.REDIS, choice(StorageType.values()),
                expected(StorageType.values()));
        Optional<DatabaseUrl> database = readOptional(Setting.DATABASE_URL, DatabaseUrl::parse,
                "expected a URL such as `postgres://user:password@host:5432/name?sslmode=disable` or `mysql://user:password@host:3306/name`");
        if (storage == StorageType.DATABASE && written(Setting.DATABASE_URL).isEmpty()) {
            problems.add(Problem.missing(written(Setting.STORAGE_TYPE).map(Written::at).orElse(Location.of("default")),
                    "databaseURL",
                    "required but missing: storageType is `db`"));
        }
        Optional<Path> kubeconfig = readOptional(Setting.KUBECONFIG, text -> path(expandHome(text)),
                "expected the path of a file");
        HighlanderConfig.Redis redis = redis(storage);
        HighlanderConfig config = new HighlanderConfig(
                read(Setting.ID, defaultId(), ConfigAssembly::labelValue, Format.LABEL_VALUE.expected()),
                read(Setting.TENANT, "default", ConfigAssembly::labelValue, Format.LABEL_VALUE.expected()),
                read(Setting.PORT, 8080, text -> Ports.parse(text, 0), "expected a port from 0 to 65535"),
                console(), namespace, storage, redis,
                database, raft(storage),
                cluster(kubeconfig, storage),
                new HighlanderConfig.Logging(
                        read(Setting.LOG_LEVEL, LogLevel.info, choice(LogLevel.values()), expected(LogLevel.values())),
                        read(Setting.LOG_FORMAT, LogFormat.text, choice(LogFormat.values()),
                                expected(LogFormat.values()))),
                leader(storage), metrics(), workloads.read(namespace), workloadsComplete,
                read(Setting.PRUNE, true, ConfigAssembly::flag, "expected true or false"),
                read(Setting.ALL_NAMESPACES, false, ConfigAssembly::flag, "expected true or false"),
                remainsFollower(storage), guard(), file.notifications());
        return problems.hasErrors() ? Optional.empty() : Optional.of(config);
    }

    private HighlanderConfig.Redis redis(StorageType storage) {
        HighlanderConfig.Redis redis = new HighlanderConfig.Redis(
                read(Setting.REDIS_ADDR, new HostPort("localhost", 6379), HostPort::parse,
                        "expected an address such as `localhost:6379`"),
                read(Setting.REDIS_URI, Secret.NONE, ConfigAssembly::redisUri,
                        "expected a URI such as `rediss://host:6379/0`, `redis-sentinel://host1,host2/0#master` or "
                                + "`redis-cluster://host1:6379,host2:6379`"),
                read(Setting.REDIS_USERNAME, "", Optional::of, "expected a text"),
                read(Setting.REDIS_PASSWORD, Secret.NONE, text -> Optional.of(new Secret(text)), "expected a text"),
                read(Setting.REDIS_DB, 0, text -> Ports.Numbers.parse(text, 0, 1_000_000),
                        "expected the number of a database, such as 0"),
                read(Setting.REDIS_SENTINEL_USERNAME, "", Optional::of, "expected a text"),
                read(Setting.REDIS_SENTINEL_PASSWORD, Secret.NONE, text -> Optional.of(new Secret(text)),
                        "expected a text"),
                file(Setting.REDIS_CA_FILE), file(Setting.REDIS_CERT_FILE), file(Setting.REDIS_KEY_FILE),
                read(Setting.REDIS_REPLICAS, 0, text -> Ports.Numbers.parse(text, 0, 100),
                        "expected a number of replicas from 0 to 100"),
                written(Setting.REDIS_REPLICAS).isPresent());
        if (storage == StorageType.REDIS) {
            RedisConflicts.find(redis, setting -> written(setting).map(Written::at)).forEach(problems::add);
        }
        return redis;
    }

    private GuardConfig guard() {
        return new GuardConfig(read(Setting.GUARD_DEFAULT, false, ConfigAssembly::flag, "expected true or false"),
                read(Setting.GUARD_FENCING_DRIVERS, List.of(), ConfigAssembly::labelValues,
                        "expected names of CSI drivers, such as `ebs.csi.aws.com`"),
                read(Setting.GUARD_ARCHITECTURES, List.of(), ConfigAssembly::labelValues,
                        "expected values of the node label kubernetes.io/arch, such as `amd64,arm64`"),
                registries(),
                read(Setting.GUARD_MOVE_VOLUMES, true, ConfigAssembly::flag, "expected true or false"));
    }

    private RegistryConfig registries() {
        String host = "[-A-Za-z0-9.]+(:[0-9]{1,5})?";
        String hosts = "expected hosts as images name them, such as `docker.io,registry.example.com:5000`";
        return new RegistryConfig(read(Setting.GUARD_REGISTRIES, List.of(), text -> matching(text, host), hosts),
                file(Setting.GUARD_REGISTRY_AUTH_FILE), file(Setting.GUARD_REGISTRY_CA_FILE),
                read(Setting.GUARD_REGISTRY_MIRRORS, List.of(),
                        text -> matching(text, host + "=" + host + "(/[-a-z0-9._]+)*"),
                        "expected pairs such as `docker.io=mirror.example.com/hub`"),
                read(Setting.GUARD_PLAIN_HTTP_REGISTRIES, List.of(), text -> matching(text, host), hosts));
    }

    private static Optional<List<String>> matching(String text, String pattern) {
        return items(text).filter(items -> items.stream().allMatch(item -> item.matches(pattern)));
    }

    private static Optional<List<String>> labelValues(String text) {
        return items(text).filter(items -> items.stream().allMatch(Format.LABEL_VALUE::accepts));
    }

    private boolean remainsFollower(StorageType storage) {
        boolean follower = read(Setting.REMAINS_FOLLOWER, false, ConfigAssembly::flag, "expected true or false");
        if (follower && storage == StorageType.RAFT) {
            written(Setting.REMAINS_FOLLOWER).ifPresent(it -> problems.add(Problem.error(it.at(), "remainsFollower",
                    it.text(), "expected false with storageType `raft`, where any member may be elected")));
        }
        return follower;
    }

    private HighlanderConfig.Console console() {
        HighlanderConfig.Console console = new HighlanderConfig.Console(
                read(Setting.CONSOLE_BIND, HighlanderConfig.Console.LOOPBACK.bind(), ConfigAssembly::address,
                        "expected an IP address such as 127.0.0.1, or 0.0.0.0 for all"),
                file(Setting.CONSOLE_READ_TOKENS), file(Setting.CONSOLE_OPERATE_TOKENS),
                readOptional(Setting.CONSOLE_TLS_DIR, ConfigAssembly::path, "expected the path of a directory"),
                file(Setting.CONSOLE_CLIENT_CA),
                read(Setting.CONSOLE_OPEN_METRICS, false, ConfigAssembly::flag, "expected true or false"),
                readOptional(Setting.CONSOLE_TOKEN_DIR, ConfigAssembly::path, "expected the path of a directory"),
                file(Setting.CONSOLE_LOCAL_TOKEN), file(Setting.CONSOLE_USERS));
        boolean alone = InetAddress.ofLiteral(console.bind()).isLoopbackAddress();
        written(Setting.CONSOLE_BIND).filter(ignored -> !alone).ifPresent(bind -> {
            if (!console.guarded()) {
                problems.add(Problem.error(bind.at(), Setting.CONSOLE_BIND.key(), bind.text(),
                        "expected a loopback address; any other requires authentication by console.usersFile, console.operateTokenFile, console.readTokenFile or console.clientCA"));
            } else if (console.tlsDir().isEmpty()) {
                problems.add(Problem.warning(bind.at(), Setting.CONSOLE_BIND.key(),
                        "tokens are sent in plain text, as there is no console.tlsDir; terminate TLS in front of the console"));
            }
        });
        written(Setting.CONSOLE_CLIENT_CA).filter(ignored -> console.tlsDir().isEmpty())
                .ifPresent(it -> problems.add(Problem.error(it.at(), Setting.CONSOLE_CLIENT_CA.key(), it.text(),
                        "expected console.tlsDir, too: client certificates require TLS")));
        return console;
    }

    private Optional<Path> file(Setting setting) {
        return readOptional(setting, ConfigAssembly::path, "expected the path of a file");
    }

    /**
     * Parses an IP address or {@code localhost}. Other names are rejected, so that loading a configuration never waits
     * for DNS.
     */
    private static Optional<String> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text.equals("localhost") ? "127.0.0.1" : text).getHostAddress());
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // The caller reports the value, and what was expected.
        }
    }

    private HighlanderConfig.Raft raft(StorageType storage) {
        if (storage == StorageType.RAFT && written(Setting.RAFT_MEMBERS).isEmpty()) {
            problems.add(Problem.missing(written(Setting.STORAGE_TYPE).map(Written::at).orElse(Location.of("default")),
                    "raft.members", "required but missing: storageType is `raft`"));
        }
        return new HighlanderConfig.Raft(
                read(Setting.RAFT_MEMBERS, List.of(), ConfigAssembly::items,
                        "expected nodes such as `a=10.0.0.1:7070,b=10.0.0.2:7070,c=10.0.0.3:7070`, or "
                                + "`dns:my-operator-headless.my-namespace.svc:7070`"),
                read(Setting.RAFT_BIND, "", Optional::of, "expected an address"),
                readOptional(Setting.RAFT_DATA_DIR, ConfigAssembly::path, "expected the path of a directory"),
                readOptional(Setting.RAFT_TLS_DIR, ConfigAssembly::path, "expected the path of a directory"),
                read(Setting.RAFT_INSECURE, false, ConfigAssembly::flag, "expected true or false"),
                read(Setting.RAFT_EXPECTED, 3, text -> Ports.Numbers.parse(text, 1, 99),
                        "expected a number of nodes from 1 to 99"),
                read(Setting.RAFT_REMOVAL_GRACE, Duration.ofMinutes(1), text -> span(text, SHORTEST_GRACE),
                        "expected a number of seconds or a duration, from 1s to 1h"));
    }

    private static Optional<List<String>> items(String text) {
        List<String> items = Arrays.stream(text.split(",")).map(String::strip).filter(item -> !item.isEmpty()).toList();
        return items.isEmpty() ? Optional.empty() : Optional.of(items);
    }

    private static Optional<Boolean> flag(String text) {
        return switch (text) {
            case "true" -> Optional.of(true);
            case "false" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /**
     * Returns the default TTL. Raft elects a new leader within half a second, which a lease of 15 s would keep waiting.
     */
    private static Duration usualTtl(StorageType storage) {
        return storage == StorageType.RAFT ? RAFT_TTL : Duration.ofSeconds(15);
    }

    private HighlanderConfig.Cluster cluster(Optional<Path> kubeconfig, StorageType storage) {
        Duration ttl = written(Setting.LEADER_LOCK_TTL).flatMap(it -> span(it.text(), SHORTEST_TTL))
                .orElse(usualTtl(storage));
        Duration timeout = read(Setting.CLUSTER_LOSS_TIMEOUT, Duration.ofMinutes(2).compareTo(ttl.multipliedBy(4)) > 0
                ? Duration.ofMinutes(2)
                : ttl.multipliedBy(4), text -> span(text, ttl.multipliedBy(4)),
                "expected a number of seconds or a duration, from " + Spans.format(ttl.multipliedBy(4))
                        + " (four times the lock's time to live) to 1h");
        NodeLossPolicy policy = read(Setting.CLUSTER_LOSS_POLICY, NodeLossPolicy.WAIT, choice(NodeLossPolicy.values()),
                expected(NodeLossPolicy.values()));
        boolean shared = storage.spansClusters();
        return new HighlanderConfig.Cluster(
                read(Setting.CLUSTER_NAME, "default", ConfigAssembly::labelValue, Format.LABEL_VALUE.expected()),
                kubeconfig, policy,
                timeout,
                Optional.of(read(Setting.GUARD_IMAGE, "", text -> Optional.of(text).filter(Format.IMAGE::accepts),
                        Format.IMAGE.expected())).filter(image -> !image.isEmpty()),
                read(Setting.GUARD_ACROSS_CLUSTERS, shared && policy == NodeLossPolicy.REPLACE,
                        text -> flag(text).filter(on -> shared || !on),
                        shared
                                ? "expected true or false"
                                : "expected false, or a storageType that clusters can share: `redis` or `db`"));
    }

    private HighlanderConfig.Leader leader(StorageType storage) {
        Duration ttl = read(Setting.LEADER_LOCK_TTL, usualTtl(storage), text -> span(text, SHORTEST_TTL),
                "expected a number of seconds or a duration, from 500ms to 1h");
        Duration third = ttl.dividedBy(3);
        Duration interval = read(Setting.LEADER_RENEW_INTERVAL, min(Duration.ofSeconds(5), third),
                text -> span(text, SHORTEST_INTERVAL), "expected a number of seconds or a duration, from 10ms to 1h");
        Optional<Written> written = written(Setting.LEADER_RENEW_INTERVAL);
        if (interval.compareTo(ttl) >= 0) {
            written.ifPresent(it -> problems.add(Problem.error(it.at(), "", it.text(),
                    "expected less than the lock's time to live, which is " + Spans.format(ttl))));
        } else if (interval.compareTo(ttl.multipliedBy(2).dividedBy(5)) > 0) {
            written.ifPresent(
                    it -> problems.add(Problem.warning(it.at(), "", "one failed renewal would end the ownership; "
                            + "renewed every " + third.toMillis() + "ms instead, a third of the time to live")));
            interval = third;
        }
        return new HighlanderConfig.Leader(ttl, interval);
    }

    private HighlanderConfig.Metrics metrics() {
        return new HighlanderConfig.Metrics(
                readOptional(Setting.METRICS_PORT, text -> Ports.parse(text, 0), "expected a port from 0 to 65535"),
                read(Setting.METRICS_PATH, "/metrics", formatted(Format.URL_PATH), Format.URL_PATH.expected()));
    }

    /** What a source says of a setting, and where. */
    private record Written(String text, Location at) {}

    private Optional<Written> written(Setting setting) {
        String flag = sources.flags().getOrDefault(setting.flag(), "");
        if (!flag.isEmpty()) {
            return Optional.of(new Written(flag, Location.of("flag " + setting.flag())));
        }
        String variable = sources.environment().getOrDefault(setting.variable(), "");
        if (!variable.isEmpty() && !isServiceLink(variable)) {
            return Optional.of(new Written(variable, Location.of("environment variable " + setting.variable())));
        }
        Value.Scalar scalar = file.settings().get(setting);
        return scalar == null || scalar.text().isEmpty()
                ? Optional.empty()
                : Optional.of(new Written(scalar.text(), scalar.at()));
    }

    private <T> T read(Setting setting, T byDefault, Function<String, Optional<T>> reading, String expected) {
        return readOptional(setting, reading, expected).orElse(byDefault);
    }

    private <T> Optional<T> readOptional(Setting setting, Function<String, Optional<T>> reading, String expected) {
        Optional<Written> written = written(setting);
        if (written.isEmpty()) {
            return Optional.empty();
        }
        Optional<T> value = reading.apply(written.get().text());
        if (value.isEmpty()) {
            Problem problem = Problem.error(written.get().at(), setting.key(), written.get().text(), expected);
            problems.add(
                    setting.secret() ? problem.concealed() : problem.hinting(nearest(setting, written.get().text())));
        }
        return value;
    }

    private static Optional<String> nearest(Setting setting, String text) {
        return switch (setting) {
            case STORAGE_TYPE -> text.equalsIgnoreCase("spanner")
                    ? Optional.of("Cloud Spanner is not supported: `lease` needs no database, and `db` is PostgreSQL")
                    : NearestName.hint(text, Arrays.stream(StorageType.values()).map(StorageType::toString).toList());
            case LOG_LEVEL -> NearestName.hint(text, Arrays.stream(LogLevel.values()).map(LogLevel::name).toList());
            default -> Optional.empty();
        };
    }

    /** Kubernetes gives every pod {@code HIGHLANDER_PORT=tcp://…} when a Service is called highlander: that is not meant for us. */
    private static boolean isServiceLink(String value) {
        return value.startsWith("tcp://") || value.startsWith("udp://");
    }

    private void warnOfUnknownVariables() {
        List<String> known = Arrays.stream(Setting.values())
                .map(setting -> setting.variable().substring(PREFIX.length())).toList();
        sources.environment().keySet().stream().sorted().filter(name -> name.startsWith(PREFIX))
                .filter(name -> !known.contains(name.substring(PREFIX.length()))
                        && !OF_CLIENTS.contains(name.substring(PREFIX.length())))
                .forEach(name -> NearestName.of(name.substring(PREFIX.length()), known)
                        .ifPresent(meant -> problems.add(Problem
                                .warning(Location.of("environment variable " + name), "",
                                        "nothing reads this")
                                .hinting(Optional.of("did you mean `" + PREFIX + meant + "`?")))));
    }

    /** The host's name made fit to be a label, since pods are labelled with it. */
    private String defaultId() {
        String fit = sources.hostName().replaceAll("[^-A-Za-z0-9_.]", "-");
        fit = fit.substring(0, Math.min(63, fit.length())).replaceAll("^[^A-Za-z0-9]+|[^A-Za-z0-9]+$", "");
        return fit.isEmpty() ? "highlander" : fit;
    }

    private static Function<String, Optional<String>> formatted(Format format) {
        return text -> Optional.of(text).filter(format::accepts);
    }

    private static Optional<String> labelValue(String text) {
        return Optional.of(text).filter(Format.LABEL_VALUE::accepts);
    }

    private static Optional<Secret> redisUri(String text) {
        return Optional.of(text.replaceFirst("^valkey", "redis"))
                .filter(uri -> uri.matches(
                        "(?i)(redis|rediss|redis-sentinel|rediss-sentinel|redis-cluster|rediss-cluster)://\\S+"))
                .map(Secret::new);
    }

    /** No shell expands the {@code ~/.kube/config} of a file. */
    private String expandHome(String path) {
        return path.startsWith("~/") ? sources.home().map(home -> home + path.substring(1)).orElse(path) : path;
    }

    private static Optional<Path> path(String text) {
        try {
            return Optional.of(Path.of(text));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static <E extends Enum<E>> Function<String, Optional<E>> choice(E[] all) {
        return text -> Arrays.stream(all).filter(one -> one.toString().equals(text)).findFirst();
    }

    private static String expected(Object[] all) {
        return "expected one of " + String.join(", ", Arrays.stream(all).map(Object::toString).toList());
    }

    private static Optional<Duration> span(String text, Duration shortest) {
        return Ports.Numbers.parse(text, 1, 3600).map(Duration::ofSeconds).or(() -> Spans.parse(text))
                .filter(span -> span.compareTo(shortest) >= 0 && span.compareTo(Duration.ofHours(1)) <= 0);
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
