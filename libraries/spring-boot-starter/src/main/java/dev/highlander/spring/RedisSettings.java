package dev.highlander.spring;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import java.util.Collection;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Copies the application's Redis settings. They are read from the connection factory, which is the same in Boot 3 and 4 and has them
 * however they were given: as properties, a URL or a service connection.
 */
final class RedisSettings {
    private RedisSettings() {}

    static boolean exist(ApplicationContext context) {
        return context.getBeanProvider(RedisConnectionFactory.class).getIfUnique() instanceof LettuceConnectionFactory;
    }

    static LeaseStore open(ApplicationContext context, String keyPrefix, TimeSource time) {
        LettuceConnectionFactory factory = (LettuceConnectionFactory) context.getBean(RedisConnectionFactory.class);
        RedisLeaseStoreConfig.Builder config = of(factory).keyPrefix(keyPrefix);
        String bundle = context.getEnvironment().getProperty("spring.data.redis.ssl.bundle", "");
        if (factory.isUseSsl() && !bundle.isEmpty()) {
            SslManagerBundle managers = context.getBean(SslBundles.class).getBundle(bundle).getManagers();
            config.tls(managers.getKeyManagerFactory(), managers.getTrustManagerFactory());
        }
        return RedisLeaseStore.open(config.build(), time);
    }

    static RedisLeaseStoreConfig.Builder of(LettuceConnectionFactory factory) {
        if (factory.getSocketConfiguration() != null) {
            throw new IllegalStateException(
                    "highlander.store: Redis is on a Unix socket, expected TCP; define a LeaseStore bean");
        }
        String scheme = factory.isUseSsl() ? "rediss" : "redis";
        RedisSentinelConfiguration sentinel = factory.getSentinelConfiguration();
        if (sentinel != null) {
            RedisLeaseStoreConfig.Builder config = builder(
                    scheme + "-sentinel://" + hosts(sentinel.getSentinels()) + "/"
                            + sentinel.getDatabase() + "#" + Objects.requireNonNull(sentinel.getMaster()).getName(),
                    sentinel.getUsername(), sentinel.getPassword());
            RedisPassword password = sentinel.getSentinelPassword();
            return password.isPresent()
                    ? config.sentinelCredentials(sentinel.getSentinelUsername(), new String(password.get()))
                    : config;
        }
        RedisClusterConfiguration cluster = factory.getClusterConfiguration();
        if (cluster != null) {
            return builder(scheme + "-cluster://" + hosts(cluster.getClusterNodes()), cluster.getUsername(),
                    cluster.getPassword());
        }
        RedisStandaloneConfiguration server = factory.getStandaloneConfiguration();
        return builder(scheme + "://" + host(server.getHostName(), server.getPort()) + "/" + server.getDatabase(),
                server.getUsername(), server.getPassword());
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

    private static String host(String name, int port) {
        return (name.contains(":") && !name.startsWith("[") ? "[" + name + "]" : name) + ":" + port;
    }
}
