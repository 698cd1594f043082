package dev.highlander.spring;

import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.SslOptions;
import io.lettuce.core.SslVerifyMode;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.URL;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/**
 * Copies the settings of the application's Redisson client, whether they came from {@code spring.data.redis}, a YAML
 * file or code. They are read by name, because Redisson 3 keeps the login and TLS with the servers' settings, and
 * Redisson 4 also at the top level.
 *
 * @param config Redisson's {@code Config}
 * @param topology its part for a single server, sentinels, a cluster, or a primary with replicas
 */
record RedissonSettings(Object config, Object topology) {
    private static final String FACTORY = "org.redisson.spring.data.connection.RedissonConnectionFactory";
    private static final List<String> TOPOLOGIES = List.of("singleServerConfig", "sentinelServersConfig",
            "clusterServersConfig", "replicatedServersConfig", "masterSlaveServersConfig");
    /** Groups: the s of TLS, the login with its @, the host, the port. */
    private static final Pattern ADDRESS = Pattern.compile("(?:redis|valkey)(s?)://(.*@|)([^/]+):([0-9]+)(?:/.*)?");

    static boolean isRedisson(RedisConnectionFactory factory) {
        return Stream.<Class<?>>iterate(factory.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> type.getName().equals(FACTORY));
    }

    static RedissonSettings of(RedisConnectionFactory factory) {
        Object client = field(factory, "redisson");
        Object config = client == null ? field(factory, "config") : call(client, "getConfig");
        if (config != null) {
            for (String name : TOPOLOGIES) {
                Object topology = field(config, name);
                if (topology != null) {
                    return new RedissonSettings(config, topology);
                }
            }
        }
        throw RedisSettings.unsupported(factory);
    }

    /** One element, except for replicated servers, of which any may be the primary. */
    List<RedisLeaseStoreConfig.Builder> servers() {
        String database = "/" + Objects.requireNonNullElse(field(topology, "database"), 0);
        if (field(topology, "sentinelAddresses") instanceof List<?> sentinels) {
            RedisLeaseStoreConfig.Builder store = store("-sentinel", sentinels,
                    database + "#" + field(topology, "masterName"));
            if (setting("sentinelPassword") instanceof String password) {
                store.sentinelCredentials((String) setting("sentinelUsername"), password);
            } else if (setting("username") == null && setting("password") instanceof String password) {
                // Redisson tries the data nodes' password. A sentinel that needs none accepts any for its default user.
                store.sentinelCredentials("default", password);
            }
            return List.of(store);
        }
        if (field(topology, "nodeAddresses") instanceof List<?> nodes) {
            return field(config, "clusterServersConfig") != null
                    ? List.of(store("-cluster", nodes, database))
                    : nodes.stream().map(node -> store("", List.of(node), database)).toList();
        }
        Object address = Objects.requireNonNullElse(field(topology, "address"), field(topology, "masterAddress"));
        return List.of(store("", List.of(address), database));
    }

    private RedisLeaseStoreConfig.Builder store(String kind, List<?> addresses, String path) {
        List<Matcher> parsed = addresses.stream().map(address -> ADDRESS.matcher(String.valueOf(address))).toList();
        if (parsed.isEmpty() || !parsed.stream().allMatch(Matcher::matches)) {
            throw RedisSettings.unsupported(topology);
        }
        Matcher first = parsed.getFirst();
        String hosts = parsed.stream().map(each -> RedisSettings.host(each.group(3), Integer.parseInt(each.group(4))))
                .collect(Collectors.joining(","));
        RedisLeaseStoreConfig.Builder store = RedisLeaseStoreConfig
                .builder("redis" + first.group(1) + kind + "://" + first.group(2) + hosts + path);
        if (first.group(2).isEmpty()) {
            InetSocketAddress server = InetSocketAddress.createUnresolved(first.group(3),
                    Integer.parseInt(first.group(4)));
            store.credentialsProvider(() -> Mono.fromCompletionStage(() -> login(server)));
        }
        if (!first.group(1).isEmpty()) {
            store.clientOptions(ClientOptions.builder().sslOptions(tls()).build()).verifyMode(verifyMode());
        }
        return store;
    }

    /** What a credentials resolver returns takes the place of the fixed user and password. The default resolver returns neither. */
    private CompletionStage<RedisCredentials> login(InetSocketAddress server) {
        CompletionStage<RedisCredentials> login = CompletableFuture
                .completedFuture(RedisCredentials.just((String) setting("username"), (String) setting("password")));
        for (Object resolver : settings("credentialsResolver").reversed()) {
            login = login.thenCombine((CompletionStage<?>) call(resolver, "resolve", server), (fixed, resolved) -> {
                String user = field(resolved, "username") instanceof String name ? name : fixed.getUsername();
                return RedisCredentials.just(user,
                        field(resolved, "password") instanceof String password
                                ? password.toCharArray()
                                : fixed.getPassword());
            });
        }
        return login;
    }

    private SslOptions tls() {
        SslOptions.Builder tls = SslOptions.builder().jdkSslProvider();
        if (setting("sslKeystoreType") instanceof String type) {
            tls.keyStoreType(type);
        }
        if (setting("sslTruststore") instanceof URL file) {
            tls.truststore(file, (String) setting("sslTruststorePassword"));
        } else if (setting("sslTrustManagerFactory") instanceof TrustManagerFactory trust) {
            tls.trustManager(trust);
        }
        if (setting("sslKeystore") instanceof URL file) {
            tls.keystore(file, Objects.toString(setting("sslKeystorePassword"), "").toCharArray());
        } else if (setting("sslKeyManagerFactory") instanceof KeyManagerFactory keys) {
            tls.keyManager(keys);
        }
        if (setting("sslProtocols") instanceof String[] protocols) {
            tls.protocols(protocols);
        }
        if (setting("sslCiphers") instanceof String[] ciphers) {
            tls.cipherSuites(ciphers);
        }
        return tls.build();
    }

    /** Both levels are strict by default, so a weaker mode is the one that the application has set. */
    private SslVerifyMode verifyMode() {
        List<String> modes = settings("sslVerificationMode").stream().map(String::valueOf).toList();
        if (modes.contains("NONE")) {
            return SslVerifyMode.NONE;
        }
        return modes.contains("CA_ONLY") || settings("sslEnableEndpointIdentification").contains(false)
                ? SslVerifyMode.CA
                : SslVerifyMode.FULL;
    }

    private @Nullable Object setting(String name) {
        List<Object> values = settings(name);
        return values.isEmpty() ? null : values.getFirst();
    }

    /** The top level's value comes first. */
    private List<Object> settings(String name) {
        return Stream.of(config, topology).flatMap(level -> Stream.ofNullable(field(level, name))).toList();
    }

    /** Null also if this version has no such field. */
    private static @Nullable Object field(Object target, String name) {
        DirectFieldAccessor fields = new DirectFieldAccessor(target);
        return fields.isReadableProperty(name) ? fields.getPropertyValue(name) : null;
    }

    private static Object call(Object target, String name, Object... arguments) {
        Method method = ClassUtils.getMethod(target.getClass(), name,
                Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
        ReflectionUtils.makeAccessible(method);
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(method, target, arguments));
    }
}
