package dev.highlander.spring;

import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import io.lettuce.core.RedisCredentials;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import redis.clients.jedis.JedisClientConfig;

/**
 * Copies the credentials provider that a customizer has given to the application's Jedis client. Loaded only with
 * Jedis.
 */
final class JedisSettings {
    private JedisSettings() {}

    static void copy(JedisConnectionFactory factory, RedisLeaseStoreConfig.Builder store) {
        // The factory has no getter for the customized settings.
        DirectFieldAccessor fields = new DirectFieldAccessor(factory);
        if (fields.isReadableProperty("clientConfig")
                && fields.getPropertyValue("clientConfig") instanceof JedisClientConfig client
                && client.getCredentialsProvider() != null
                && client.getPassword() != null) {
            // A provider for Jedis may block, which Lettuce's threads must not.
            store.credentialsProvider(() -> Mono.fromCallable(() -> {
                var login = client.getCredentialsProvider().get();
                return RedisCredentials.just(login.getUser(), login.getPassword());
            }).subscribeOn(Schedulers.boundedElastic()));
        }
    }
}
