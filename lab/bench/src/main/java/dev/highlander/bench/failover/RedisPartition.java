package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.workloads.guard.failover.Switchover;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures what a Service's client sees during a node partition. The server is the host's Redis, run as a two-replica
 * Deployment that {@code highlander inject} makes active-passive.
 */
record RedisPartition(Testbed testbed, ClusterView cluster, Witness witness) {
    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final int TIMEOUT_MILLIS = 1000;
    private static final Duration BEFORE = Duration.ofSeconds(5);
    private static final Duration PARTITION = Duration.ofSeconds(30);
    private static final Duration AFTER = Duration.ofSeconds(15);

    /**
     * What the client saw.
     *
     * @param outage from the first failed request to the last
     * @param serverChanges how often a response came from another server than the one before; more than 1 would be two servers taking turns
     */
    record Result(int requests, int failed, Duration outage, int serverChanges) {
        /** Summarizes the responses to fixed-rate requests. Each is a server's id, or empty for a failure. */
        static Result of(List<Optional<String>> responses) {
            List<String> servers = responses.stream().flatMap(Optional::stream).toList();
            int changes = 0;
            for (int i = 1; i < servers.size(); i++) {
                changes += servers.get(i).equals(servers.get(i - 1)) ? 0 : 1;
            }
            int failed = responses.size() - servers.size();
            return new Result(responses.size(), failed, PERIOD.multipliedBy(failed == 0
                    ? 0
                    : responses.lastIndexOf(Optional.<String>empty()) - responses.indexOf(Optional.<String>empty())
                            + 1),
                    changes);
        }
    }

    Result run() throws IOException, ElectionException, InterruptedException {
        cluster.create(Processes.run(Processes.highlander(List.of("inject", "--keep-replicas")),
                """
                        apiVersion: v1
                        kind: Service
                        metadata: {name: redis}
                        spec: {selector: {witness: redis}, ports: [{port: 6379}]}
                        ---
                        apiVersion: apps/v1
                        kind: Deployment
                        metadata: {name: redis}
                        spec:
                          replicas: 2
                          selector: {matchLabels: {witness: redis}}
                          template:
                            metadata: {labels: {witness: redis}}
                            spec:
                              containers:
                                - {name: redis, image: '%s', command: [redis-server, --protected-mode, 'no', --save, '']}
                        """
                        .formatted(testbed.imageOf("redis-server"))));
        InetSocketAddress service = new InetSocketAddress(cluster.client().services().inNamespace(cluster.namespace())
                .withName("redis").require().getSpec().getClusterIP(), 6379);
        witness.await("Redis and its standby", () -> holder().isPresent() && request(service).isPresent()
                && cluster.podsOf("redis").stream().filter(Switchover::isAtGate).count() == 2);
        String node = holder().orElseThrow().getSpec().getNodeName();
        List<Future<Optional<String>>> requests = new ArrayList<>();
        try (ExecutorService client = Executors
                .newThreadPerTaskExecutor(Thread.ofVirtual().name("redis-client").factory())) {
            Runnable send = () -> requests.add(client.submit(() -> request(service)));
            repeat(send, BEFORE);
            Undo reconnect = testbed.cutOff(node, cluster.uidsOn(node));
            repeat(send, PARTITION);
            reconnect.run();
            repeat(send, AFTER);
        }
        return Result.of(requests.stream().map(Future::resultNow).toList());
    }

    private void repeat(Runnable action, Duration length) throws InterruptedException {
        Duration began = witness.now();
        for (int i = 1; i <= length.dividedBy(PERIOD); i++) {
            action.run();
            witness.pause(began.plus(PERIOD.multipliedBy(i)).minus(witness.now()));
        }
    }

    private Optional<Pod> holder() {
        return cluster.podsOf("redis").stream()
                .filter(pod -> PodLayout.HOLDER.equals(pod.getMetadata().getLabels().get(PodLayout.ROLE_LABEL)))
                .findFirst();
    }

    /** The server's run id, on a new connection; empty if the request fails. */
    private static Optional<String> request(InetSocketAddress service) {
        try (Socket socket = new Socket()) {
            socket.connect(service, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("INFO server\r\n".getBytes(StandardCharsets.US_ASCII));
            BufferedReader response = new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            String line = response.readLine();
            while (line != null && !line.startsWith("run_id:")) {
                line = response.readLine();
            }
            return Optional.ofNullable(line);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
