package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.LeaseManager;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.server.RedisServer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.config.Config;
import org.redisson.spring.data.connection.RedissonConnectionFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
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

    @Test
    void aStaticPrimaryAndItsReplicasKeepTheirAddressesAndLogin() {
        RedisStaticMasterReplicaConfiguration group = new RedisStaticMasterReplicaConfiguration("127.0.0.2", 7000)
                .node("127.0.0.3", 7001);
        group.setDatabase(2);
        group.setPassword(RedisPassword.of("secret"));

        assertThat(RedisSettings.of(new LettuceConnectionFactory(group))).map(server -> server.build().uri())
                .containsExactly("redis://:***@127.0.0.2:7000/2", "redis://:***@127.0.0.3:7001/2");
    }

    @Test
    void jedisAndAServerGivenAsAnyConfigurationDoNotGoToLocalhost() {
        RedisStandaloneConfiguration server = new RedisStandaloneConfiguration("127.0.0.2", 7000);

        assertThat(uri(new JedisConnectionFactory(server))).isEqualTo("redis://127.0.0.2:7000");
        assertThat(uri(new LettuceConnectionFactory((RedisConfiguration) server))).isEqualTo("redis://127.0.0.2:7000");
        assertThat(uri(new JedisConnectionFactory(new RedisClusterConfiguration(List.of("127.0.0.2:7000")))))
                .isEqualTo("redis-cluster://127.0.0.2:7000");
    }

    @Test
    void redissonKeepsItsServers() {
        Config single = new Config();
        single.useSingleServer().setAddress("valkeys://shop:secret@127.0.0.2:7000").setDatabase(3);
        Config sentinels = new Config();
        sentinels.useSentinelServers().setMasterName("main").addSentinelAddress("redis://127.0.0.2:26379");
        Config cluster = new Config();
        cluster.useClusterServers().addNodeAddress("redis://127.0.0.2:7000", "redis://[::1]:7001");
        Config replicated = new Config();
        replicated.useReplicatedServers().addNodeAddress("redis://127.0.0.2:7000", "redis://127.0.0.3:7000");
        Config primary = new Config();
        primary.useMasterSlaveServers().setMasterAddress("redis://127.0.0.4:7000");

        assertThat(Stream.of(single, sentinels, cluster, replicated, primary)
                .flatMap(config -> RedisSettings.of(new RedissonConnectionFactory(config)).stream())
                .map(server -> server.build().uri()))
                .containsExactly("rediss://shop:***@127.0.0.2:7000/3", "redis-sentinel://127.0.0.2:26379#main",
                        "redis-cluster://127.0.0.2:7000,[::1]:7001", "redis://127.0.0.2:7000", "redis://127.0.0.3:7000",
                        "redis://127.0.0.4:7000");
    }

    @Test
    void anyOtherSetUpIsRefused() {
        assertThatThrownBy(() -> uri(new LettuceConnectionFactory(new RedisSocketConfiguration("redis.sock"))))
                .hasMessageContaining("RedisSocketConfiguration").hasMessageContaining("define a LeaseStore bean");
        assertThatThrownBy(() -> uri(new LettuceConnectionFactory(new RedisConfiguration() {})))
                .hasMessageContaining("highlander.store: Redis is set up with");
    }

    @Test
    @Tag("integration")
    void findsPrimaryAnywhereInStaticList(@TempDir Path folder) {
        // The replica's own primary never comes, so that it writes no dump file.
        try (RedisServer primary = RedisServer.start(folder);
                RedisServer replica = RedisServer.start(folder, "--replicaof", "127.0.0.1",
                        Integer.toString(Ports.next()))) {
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
                    .withPropertyValues("spring.application.name=shop")
                    .withBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory(
                            new RedisStaticMasterReplicaConfiguration("127.0.0.1", replica.port()).node("127.0.0.1",
                                    primary.port())))
                    .run(context -> assertThat(context.getBean(LeaseManager.class).tryTake("lock")).isPresent());
        }
    }

    @Test
    @Tag("long")
    void aWrongPortStopsTheStartUnlessTheTimeoutIsZero() {
        int port = Ports.next();
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop")
                .withBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", port));

        application.withPropertyValues("highlander.redis.startup-timeout=0")
                .run(context -> assertThat(context).hasNotFailed());
        application.withPropertyValues("highlander.redis.startup-timeout=200ms").run(context -> assertThat(context)
                .getFailure()
                .hasMessageContainingAll("cannot use the lease store", "highlander.redis.startup-timeout=0"));
    }

    private static String uri(RedisConnectionFactory factory) {
        return RedisSettings.of(factory).getFirst().build().uri();
    }
}
