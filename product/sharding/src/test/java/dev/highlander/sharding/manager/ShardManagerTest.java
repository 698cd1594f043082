package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a manager logs when it cannot install its admission policy. */
class ShardManagerTest {
    private final TestCluster cluster = TestCluster.start();
    private final SystemTime time = new SystemTime("test-time");
    private final Logger logger = (Logger) LoggerFactory.getLogger(ShardManager.class.getPackageName());
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    @BeforeEach
    void listen() {
        CustomResources.definitions(ShardNames.GROUP).forEach(each -> cluster.client().resource(each).create());
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(appender);
        logger.setLevel(null);
        cluster.close();
        time.close();
    }

    @Test
    void aRequestThatCloseInterruptsIsNoWarning() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Handler neverAnswersForPolicies = exchange -> {
            if (exchange.rawPath().contains("validatingadmissionpolicies")) {
                asked.countDown();
                ended.join();
            }
            cluster.handler().handle(exchange);
        };
        try (KubernetesClient client = LocalClients.create(neverAnswersForPolicies,
                new TrustedUser("admin", List.of("system:masters"))); ShardManager _ = start(client)) {
            asked.await();
        } finally {
            ended.complete(true);
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void aDeniedRequestIsAWarning() {
        try (ShardManager _ = start(cluster.client("nobody"))) {
            await().untilAsserted(() -> assertThat(warnings).anyMatch(line -> line.contains("admission policy")));
        }
    }

    private ShardManager start(KubernetesClient client) {
        return ShardManager.start(client, new ManagerSettings("none", List.of("worker"), Duration.ofMillis(100)),
                ManagerListener.NONE, time, InstantSource.system());
    }
}
