package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

class RedisSettingsTest {
    @Test
    void aServerKeepsItsLoginDatabaseAndTls() {
        RedisStandaloneConfiguration server = new RedisStandaloneConfiguration("::1", 6380);
        server.setDatabase(3);
        server.setUsername("shop");
        server.setPassword("p@ss%word");

        assertThat(uri(new LettuceConnectionFactory(server, LettuceClientConfiguration.builder().useSsl().build())))
                .isEqualTo("rediss://shop:***@[::1]:6380/3");
    }

    @Test
    void sentinelsKeepTheirMaster() {
        assertThat(uri(new LettuceConnectionFactory(
                new RedisSentinelConfiguration().master("main").sentinel("127.0.0.1", 26379))))
                .isEqualTo("redis-sentinel://127.0.0.1:26379#main");
    }

    @Test
    void aClusterKeepsItsNodes() {
        assertThat(uri(new LettuceConnectionFactory(
                new RedisClusterConfiguration(List.of("127.0.0.1:7000", "127.0.0.1:7001")))))
                .isEqualTo("redis-cluster://127.0.0.1:7000,127.0.0.1:7001");
    }

    private static String uri(LettuceConnectionFactory factory) {
        return RedisSettings.of(factory).build().uri();
    }
}
