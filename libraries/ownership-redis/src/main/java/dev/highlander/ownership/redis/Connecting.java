package dev.highlander.ownership.redis;

import dev.highlander.tls.TlsMaterial;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.metrics.CommandLatencyRecorder;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Configures Lettuce, the Redis client. While it is disconnected, commands fail at once instead of being buffered, and
 * it reconnects with a short backoff.
 */
final class Connecting {
    private static final Duration TOPOLOGY_REFRESH = Duration.ofSeconds(5);
    /** The limit of commands in flight, which is more than any process has leases. */
    private static final int MOST_UNDER_WAY = 1 << 17;

    /** How long Lettuce's threads may finish their work during a shutdown. */
    private static final int QUIET_MILLIS = 200;

    private Connecting() {}

    /** {@code connecting} is called for each new socket, before anything is sent on it. {@code starting} is true until the store has connected. */
    static Servers servers(RedisLeaseStoreConfig config, Consumer<Channel> connecting, BooleanSupplier starting) {
        RedisAddress address = config.address();
        // Before any thread is started, since a certificate's file may be refused.
        ClientOptions options = options(config, ClientOptions.builder()).build();
        ClientResources resources = resources(config, connecting, starting);
        return switch (address.kind()) {
            case ALONE -> new OneServer(resources, options, uri(config, address.hosts().getFirst()));
            case SENTINEL -> new OneServer(resources, options, sentinels(config));
            case CLUSTER -> new ClusterServers(resources, clusterOptions(config),
                    address.hosts().stream().map(host -> uri(config, host)).toList());
        };
    }

    /**
     * Returns the reconnect backoff, from 20 ms to 2 s. It has jitter, so that processes do not all reconnect at once.
     */
    static Delay backoff() {
        return Delay.fullJitter(Duration.ofMillis(20), Duration.ofSeconds(2), 20, TimeUnit.MILLISECONDS);
    }

    private static ClientResources resources(RedisLeaseStoreConfig config, Consumer<Channel> connecting,
            BooleanSupplier starting) {
        Duration silence = config.commandTimeout().multipliedBy(2);
        ClientResources.Builder resources = ClientResources.builder();
        ClientResources application = config.clientResources();
        if (application != null) {
            resources.socketAddressResolver(application.socketAddressResolver())
                    .addressResolverGroup(application.addressResolverGroup());
        }
        NettyCustomizer customizer = application == null ? new NettyCustomizer() {} : application.nettyCustomizer();
        return resources
                .ioThreadPoolSize(2)
                .computationThreadPoolSize(2)
                .threadFactoryProvider(pool -> new DefaultThreadFactory("redis-leases-" + pool, true))
                .reconnectDelay(backoff())
                .commandLatencyRecorder(CommandLatencyRecorder.disabled())
                .nettyCustomizer(new NettyCustomizer() {
                    @Override
                    public void afterBootstrapInitialized(Bootstrap bootstrap) {
                        customizer.afterBootstrapInitialized(bootstrap);
                    }

                    @Override
                    public void afterChannelInitialized(Channel channel) {
                        customizer.afterChannelInitialized(channel);
                        watchForSilence(channel, silence, starting);
                        connecting.accept(channel);
                    }
                })
                .build();
    }

    /** A store's first login has its own timeout. Later ones are given up sooner, to find another server while the leases last. */
    private static void watchForSilence(Channel channel, Duration silence, BooleanSupplier starting) {
        Runnable watch = () -> channel.pipeline().addFirst("silence-watch", new SilenceWatch(silence));
        if (starting.getAsBoolean()) {
            channel.pipeline().get(RedisHandshakeHandler.class).channelInitialized().thenRun(watch);
        } else {
            watch.run();
        }
    }

    private static <B extends ClientOptions.Builder> B options(RedisLeaseStoreConfig config, B builder) {
        builder.autoReconnect(true)
                // A request that waits for a connection would be carried out late, with all the others, when it is of no use.
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                // The same for one that was sent before the connection broke; the elector asks again by itself.
                .replayFilter(ignored -> true)
                .requestQueueSize(MOST_UNDER_WAY)
                // Lettuce would take the URI's timeout, which is the one for connecting, and cut a longer command timeout short.
                .timeoutOptions(TimeoutOptions.enabled(Collections
                        .max(List.of(config.connectTimeout(), config.commandTimeout().multipliedBy(2)))))
                .socketOptions(SocketOptions.builder().connectTimeout(config.connectTimeout()).keepAlive(true)
                        .tcpNoDelay(true).build());
        if (config.address().tls()) {
            builder.sslOptions(ssl(config));
        }
        ClientOptions application = config.clientOptions();
        if (application != null) {
            builder.protocolVersion(application.getConfiguredProtocolVersion());
        }
        RedisCredentialsProvider credentials = config.credentialsProvider();
        if (credentials != null && credentials.supportsStreaming()) {
            builder.reauthenticateBehavior(ClientOptions.ReauthenticateBehavior.ON_NEW_CREDENTIALS);
        }
        return builder;
    }

    private static ClusterClientOptions clusterOptions(RedisLeaseStoreConfig config) {
        ClusterClientOptions.Builder builder = options(config, ClusterClientOptions.builder());
        return builder.topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                .enablePeriodicRefresh(TOPOLOGY_REFRESH)
                .adaptiveRefreshTriggersTimeout(Duration.ofMillis(500))
                .build()).build();
    }

    private static SslOptions ssl(RedisLeaseStoreConfig config) {
        ClientOptions application = config.clientOptions();
        SslOptions.Builder ssl = application == null
                ? SslOptions.builder().jdkSslProvider()
                : application.getSslOptions().mutate();
        ssl.handshakeTimeout(config.loginTimeout());
        Path trusted = config.trustedCertificates();
        if (trusted != null) {
            ssl.trustManager(readable("trustedCertificates", trusted).toFile());
        } else if (config.trustManagers() != null) {
            ssl.trustManager(config.trustManagers());
        }
        Path certificate = config.clientCertificate();
        Path key = config.clientKey();
        if (certificate != null && key != null) {
            Path certificateFile = readable("clientCertificate", certificate);
            Path keyFile = readable("clientCertificate's key", key);
            ssl.sslContext(context -> presentCertificate(context, certificateFile, keyFile));
        } else if (config.keyManagers() != null) {
            ssl.keyManager(config.keyManagers());
        }
        return ssl.build();
    }

    /** Runs for each connection, so a renewed certificate is picked up. Netty would read PKCS#1 and SEC1 keys only with Bouncy Castle. */
    private static void presentCertificate(SslContextBuilder context, Path certificate, Path key) {
        try {
            TlsMaterial own = TlsMaterial.read(certificate, key, Optional.empty());
            context.keyManager(own.key(), own.chain());
        } catch (IOException e) {
            throw new UncheckedIOException("clientCertificate cannot be used: " + e.getMessage(), e);
        }
    }

    private static RedisURI uri(RedisLeaseStoreConfig config, RedisAddress.Host host) {
        RedisAddress address = config.address();
        return common(config, RedisURI.builder().withHost(host.name()).withPort(host.port()), address.user(),
                address.password(), config.credentialsProvider()).withDatabase(address.database()).build();
    }

    private static RedisURI sentinels(RedisLeaseStoreConfig config) {
        RedisAddress address = config.address();
        RedisURI.Builder builder = RedisURI.builder().withSentinelMasterId(String.valueOf(address.master()));
        for (RedisAddress.Host host : address.hosts()) {
            builder.withSentinel(sentinel(config, host));
        }
        return common(config, builder, address.user(), address.password(), config.credentialsProvider())
                .withDatabase(address.database()).build();
    }

    static RedisURI sentinel(RedisLeaseStoreConfig config, RedisAddress.Host host) {
        return common(config, RedisURI.builder().withHost(host.name()).withPort(host.port()), config.sentinelUser(),
                config.sentinelPassword(), config.sentinelCredentialsProvider()).build();
    }

    private static RedisURI.Builder common(RedisLeaseStoreConfig config, RedisURI.Builder builder,
            @Nullable String user, @Nullable String password, @Nullable RedisCredentialsProvider provider) {
        builder.withTimeout(config.loginTimeout()).withSsl(config.address().tls());
        if (config.address().tls()) {
            builder.withVerifyPeer(config.verifyMode());
        }
        if (provider != null) {
            builder.withAuthentication(provider);
        } else if (password != null && user != null) {
            builder.withAuthentication(user, password.toCharArray());
        } else if (password != null) {
            builder.withPassword(password.toCharArray());
        }
        return builder;
    }

    private static Path readable(String field, Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(field + ": " + file + ", expected a PEM file that can be read");
        }
        return file;
    }

    /** Ends a client and its threads, without waiting for either. */
    static void shutDown(AbstractRedisClient client, ClientResources resources) {
        var ignored = client.shutdownAsync(0, 2, TimeUnit.SECONDS).whenComplete((result, failure) -> {
            var _ = resources.shutdown(QUIET_MILLIS, 2000, TimeUnit.MILLISECONDS);
        });
    }
}
