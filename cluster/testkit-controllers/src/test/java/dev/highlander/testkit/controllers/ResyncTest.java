package dev.highlander.testkit.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.scheduler.Scheduler;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scheduler and the controllers behind a connection that drops watch events. */
@Tag("long")
class ResyncTest {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final ManualTime time = new ManualTime();
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final KubernetesClient lossy = LocalClients.create(exchange -> cluster.handler().handle(lossy(exchange)),
            new Exchange.TrustedUser("control-plane", List.of("system:masters", "system:authenticated")));
    private volatile boolean dropping;

    @AfterEach
    void stop() {
        lossy.close();
        cluster.close();
    }

    @Test
    void theReplicaSetControllerFindsASetWhoseCreationItMissed() {
        try (Controllers controllers = Controllers.start(lossy, Controllers.Options.DEFAULT, time, time.clock())) {
            eventually(controllers::ready);
            dropping = true;
            replicaSet("missed");
            replicaSet("seen");
            eventually(() -> podsOf("seen") == 1);
            assertThat(podsOf("missed")).isZero();

            dropping = false;
            time.advance(Duration.ofMinutes(5));

            eventually(() -> podsOf("missed") == 1);
        }
    }

    @Test
    void theSchedulerFindsAPodThatWasRecreatedAndFreesItsPredecessorsCpu() {
        create("{apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {cpu: 1, memory: 1Gi, pods: 9}}}");
        try (Scheduler _ = Scheduler.start(lossy, Scheduler.Settings.DEFAULT, time, time.clock())) {
            pod("missed", 1);
            eventually(() -> isBound("missed"));
            dropping = true;
            client.pods().inNamespace("default").withName("missed").withGracePeriod(0).delete();
            pod("missed", 1);
            pod("seen", 0);
            eventually(() -> isBound("seen"));
            assertThat(isBound("missed")).isFalse();

            dropping = false;
            time.advance(Duration.ofMinutes(5));

            eventually(() -> isBound("missed"));
        }
    }

    /** Shortens each watch to a second, and filters its events. */
    private Exchange lossy(Exchange exchange) {
        return (Exchange) Proxy.newProxyInstance(Exchange.class.getClassLoader(), new Class<?>[]{Exchange.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "rawQuery" -> exchange.rawQuery().replaceFirst("timeoutSeconds=\\d+", "timeoutSeconds=1");
                    case "live" -> new LossyStream((Exchange.Stream) method.invoke(exchange, arguments));
                    default -> method.invoke(exchange, arguments);
                });
    }

    private final class LossyStream implements Exchange.Stream {
        private final Exchange.Stream target;
        private final ByteArrayOutputStream event = new ByteArrayOutputStream();

        LossyStream(Exchange.Stream target) {
            this.target = target;
        }

        @Override
        public void write(byte[] bytes) throws IOException {
            for (byte next : bytes) {
                event.write(next);
                if (next == '\n') {
                    if (!dropping || !event.toString(StandardCharsets.UTF_8).contains("missed")) {
                        target.write(event.toByteArray());
                    }
                    event.reset();
                }
            }
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }

        @Override
        public void close() throws IOException {
            target.close();
        }
    }

    private void replicaSet(String name) {
        create("""
                {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: %1$s}, spec: {selector: {matchLabels: {app: %1$s}},
                  template: {metadata: {labels: {app: %1$s}}, spec: {containers: [{name: main, image: none}]}}}}"""
                .formatted(name));
    }

    private void pod(String name, int cpu) {
        create("""
                {apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {tolerations: [{operator: Exists}],
                  containers: [{name: main, image: none, resources: {requests: {cpu: %s}}}]}}""".formatted(name, cpu));
    }

    private void create(String yaml) {
        client.resource("---\n" + yaml).inNamespace("default").create();
    }

    private int podsOf(String set) {
        return client.pods().inNamespace("default").withLabel("app", set).list().getItems().size();
    }

    private boolean isBound(String pod) {
        return client.pods().inNamespace("default").withName(pod).require().getSpec().getNodeName() != null;
    }

    /** Retries wait on the manual clock, so it has to advance. */
    private void eventually(BooleanSupplier condition) {
        await().atMost(BOUND).until(() -> {
            time.advance(Duration.ofMillis(100));
            return condition.getAsBoolean();
        });
    }
}
