package com.example.mail;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.embedded.RedisServer;

class MailApplicationTest {
    @Test
    void onlyOneOfTwoReplicasSends() throws IOException {
        int port = freePort();
        RedisServer server = RedisServer.newRedisServer().bind("127.0.0.1").port(port).setting("requirepass sesame")
                .setting("save \"\"").build();
        server.start();
        String[] settings = {"--spring.data.redis.url=redis://:sesame@127.0.0.1:" + port + "/2", "--newsletter.cron=-",
            "--highlander.restart-wait=false"};
        try (ConfigurableApplicationContext one = SpringApplication.run(MailApplication.class, settings);
                ConfigurableApplicationContext other = SpringApplication.run(MailApplication.class, settings)) {
            one.getBean(Newsletter.class).send();
            other.getBean(Newsletter.class).send();

            StringRedisTemplate redis = one.getBean(StringRedisTemplate.class);
            assertThat(redis.opsForList().range("outbox", 0, -1)).containsExactly("newsletter with epoch 1");
            assertThat(redis.keys("*highlander:shedlock/newsletter*")).isNotEmpty();
        } finally {
            server.stop();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
