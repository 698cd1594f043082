package dev.highlander.spring;

import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import io.lettuce.core.RedisCredentialsProvider;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;

/**
 * Copies how the application's Lettuce client connects: its TLS settings, its address resolution and its credentials
 * providers.
 */
final class LettuceSettings {
    private LettuceSettings() {}

    static void copy(LettuceClientConfiguration client, RedisConfiguration servers,
            RedisLeaseStoreConfig.Builder store) {
        store.verifyMode(client.getVerifyMode());
        client.getClientOptions().ifPresent(store::clientOptions);
        client.getClientResources().ifPresent(store::clientResources);
        client.getRedisCredentialsProviderFactory().ifPresent(factory -> {
            RedisCredentialsProvider provider = factory.createCredentialsProvider(servers);
            if (provider != null) {
                store.credentialsProvider(provider);
            }
            if (servers instanceof RedisSentinelConfiguration sentinels) {
                store.sentinelCredentialsProvider(factory.createSentinelCredentialsProvider(sentinels));
            }
        });
    }
}
