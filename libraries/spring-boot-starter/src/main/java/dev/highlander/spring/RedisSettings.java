package dev.highlander.spring;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Copies the application's Redis settings. They are read from the connection factory, which is the same in Boot 3 and 4
 * and has them however they were given: as properties, a URL or a service connection.
 */
final class RedisSettings {
    private static final int ROLE_TIMEOUT_SECONDS = 10;

    private RedisSettings() {}

    static boolean exist(ApplicationContext context) {
        return context.getBeanProvider(RedisConnectionFactory.class).getIfUnique() != null;
    }

    static boolean useLettuce(ApplicationContext context) {
        return context.getBean(RedisConnectionFactory.class) instanceof LettuceConnectionFactory;
    }

    static LeaseStore open(ApplicationContext context, HighlanderProperties.Redis properties, boolean restartWait,
            TimeSource time) {
        RedisConnectionFactory factory = context.getBean(RedisConnectionFactory.class);
        List<RedisLeaseStoreConfig.Builder> servers = of(factory);
        String bundle = context.getEnvironment().getProperty("spring.data.redis.ssl.bundle", "");
        // Jedis has only a socket factory, which Lettuce cannot use. The other clients show their certificates.
        if (factory instanceof JedisConnectionFactory && usesTls(factory) && !bundle.isEmpty()) {
            SslManagerBundle managers = context.getBean(SslBundles.class).getBundle(bundle).getManagers();
            servers.forEach(server -> server.tls(managers.getKeyManagerFactory(), managers.getTrustManagerFactory()));
        }
        Integer replicas = properties.replicas();
        if (replicas != null) {
            servers.forEach(server -> server.replicas(replicas));
        }
        List<RedisLeaseStoreConfig> configs = servers.stream()
                .map(server -> server.keyPrefix(properties.keyPrefix()).restartWait(restartWait).build())
                .toList();
        return configs.size() == 1 ? RedisLeaseStore.open(configs.getFirst(), time) : primaryAmong(configs, time);
    }

    /** One element, except for a static list of a primary and its replicas. */
    static List<RedisLeaseStoreConfig.Builder> of(RedisConnectionFactory factory) {
        if (RedissonSettings.isRedisson(factory)) {
            return RedissonSettings.of(factory).servers();
        }
        RedisConfiguration configuration = (RedisConfiguration) configuration(factory);
        List<RedisLeaseStoreConfig.Builder> servers = servers(usesTls(factory) ? "rediss" : "redis", configuration);
        for (RedisLeaseStoreConfig.Builder server : servers) {
            if (factory instanceof LettuceConnectionFactory lettuce) {
                LettuceSettings.copy(lettuce.getClientConfiguration(), configuration, server);
            } else if (factory instanceof JedisConnectionFactory jedis) {
                JedisSettings.copy(jedis, server);
            }
        }
        return servers;
    }

    private static List<RedisLeaseStoreConfig.Builder> servers(String scheme, RedisConfiguration configuration) {
        return switch (configuration) {
            case RedisStandaloneConfiguration server -> List.of(standalone(scheme, server, server));
            case RedisStaticMasterReplicaConfiguration group ->
                group.getNodes().stream().map(server -> standalone(scheme, server, group)).toList();
            case RedisSentinelConfiguration sentinel -> List.of(sentinel(scheme, sentinel));
            case RedisClusterConfiguration cluster ->
                List.of(builder(scheme + "-cluster://" + hosts(cluster.getClusterNodes()),
                        cluster.getUsername(), cluster.getPassword()));
            default -> throw unsupported(configuration);
        };
    }

    /** The factories have no getter for this, and their others return localhost:6379 for a set-up that they do not cover. */
    private static Object configuration(RedisConnectionFactory factory) {
        DirectFieldAccessor fields = new DirectFieldAccessor(factory);
        if (!fields.isReadableProperty("configuration") || !fields.isReadableProperty("standaloneConfig")) {
            throw unsupported(factory);
        }
        Object given = fields.getPropertyValue("configuration");
        return given != null ? given : Objects.requireNonNull(fields.getPropertyValue("standaloneConfig"));
    }

    private static boolean usesTls(RedisConnectionFactory factory) {
        return switch (factory) {
            case LettuceConnectionFactory lettuce -> lettuce.isUseSsl();
            case JedisConnectionFactory jedis -> jedis.isUseSsl();
            default -> throw unsupported(factory);
        };
    }

    static IllegalStateException unsupported(Object setting) {
        return new IllegalStateException("highlander.store: Redis is set up with " + setting.getClass().getName()
                + ", expected Lettuce, Jedis or Redisson over TCP to a server, a static primary and replicas, sentinels or a cluster;"
                + " define a LeaseStore bean");
    }

    private static LeaseStore primaryAmong(List<RedisLeaseStoreConfig> servers, TimeSource time) {
        List<String> found = new ArrayList<>();
        for (RedisLeaseStoreConfig server : servers) {
            RedisLeaseStore store = RedisLeaseStore.open(server, time);
            String role = store.serverInfo().thenApply(info -> info.getOrDefault("role", "unknown role"))
                    .toCompletableFuture().orTimeout(ROLE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(String::valueOf).join();
            if (role.equals("master")) {
                return store;
            }
            store.close();
            found.add(server.uri() + ": " + role);
        }
        throw new IllegalStateException(
                "highlander.store: none of the application's Redis servers is a primary " + found
                        + "; start the primary first, or define a LeaseStore bean");
    }

    private static <T extends RedisConfiguration.WithAuthentication & RedisConfiguration.WithDatabaseIndex> RedisLeaseStoreConfig.Builder standalone(
            String scheme, RedisStandaloneConfiguration server, T login) {
        return builder(scheme + "://" + host(server.getHostName(), server.getPort()) + "/" + login.getDatabase(),
                login.getUsername(), login.getPassword());
    }

    private static RedisLeaseStoreConfig.Builder sentinel(String scheme, RedisSentinelConfiguration sentinel) {
        RedisLeaseStoreConfig.Builder config = builder(scheme + "-sentinel://" + hosts(sentinel.getSentinels()) + "/"
                + sentinel.getDatabase() + "#" + Objects.requireNonNull(sentinel.getMaster()).getName(),
                sentinel.getUsername(), sentinel.getPassword());
        RedisPassword password = sentinel.getSentinelPassword();
        return password.isPresent()
                ? config.sentinelCredentials(sentinel.getSentinelUsername(), new String(password.get()))
                : config;
    }

    private static RedisLeaseStoreConfig.Builder builder(String uri, @Nullable String user, RedisPassword password) {
        RedisLeaseStoreConfig.Builder config = RedisLeaseStoreConfig.builder(uri);
        return password.isPresent()
                ? config.credentials(user == null || user.isEmpty() ? null : user, new String(password.get()))
                : config;
    }

    private static String hosts(Collection<RedisNode> nodes) {
        return nodes.stream()
                .map(node -> host(Objects.requireNonNull(node.getHost()), Objects.requireNonNull(node.getPort())))
                .collect(Collectors.joining(","));
    }

    static String host(String name, int port) {
        return (name.contains(":") && !name.startsWith("[") ? "[" + name + "]" : name) + ":" + port;
    }
}
