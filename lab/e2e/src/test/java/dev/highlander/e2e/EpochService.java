package dev.highlander.e2e;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Service whose guarded program responds on port 8000 with its epoch, as a client sees it through kube-proxy. */
final class EpochService {
    private static final int PORT = 8000;
    private static final int TIMEOUT_MILLIS = 1000;
    private static final Pattern RESPONSE = Pattern.compile("(?s)HTTP/1\\.[01] 200 .*\r\n\r\n([0-9]+)\n");

    private final String name;
    private final InetSocketAddress address;

    /** Waits until the Service exists. */
    EpochService(Cluster cluster, String namespace, String name) {
        this.name = name;
        var service = cluster.client().services().inNamespace(namespace).withName(name);
        Cluster.await("the Service " + name).until(() -> service.get() != null);
        this.address = new InetSocketAddress(service.require().getSpec().getClusterIP(), PORT);
    }

    /** A Service and a Deployment with two replicas, for {@code inject}. With {@code apart}, the two are never on one node. */
    static String deployment(String name, Witness witness, boolean apart) {
        return """
                {apiVersion: v1, kind: Service, metadata: {name: %1$s}, spec: {selector: {app: %1$s}, ports: [{port: 8000}]}}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      terminationGracePeriodSeconds: 2
                      affinity: %2$s
                      volumes: [%3$s]
                      containers:
                        - {name: main, image: 'busybox:1.36', command: %4$s, volumeMounts: [%5$s],
                           readinessProbe: {httpGet: {port: 8000}, periodSeconds: 2}}
                """
                .formatted(name, affinity(name, apart), witness.volume(), command(witness), witness.mount());
    }

    /** A Service and a StatefulSet of one pod that prefers a node. Without a guard it responds with the epoch 0. */
    static String statefulSet(String name, Witness witness, String node) {
        return """
                ---
                {apiVersion: v1, kind: Service, metadata: {name: %1$s}, spec: {selector: {app: %1$s}, ports: [{port: 8000}]}}
                ---
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      terminationGracePeriodSeconds: 2
                      affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
                        [{weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%2$s]}]}}]}}
                      volumes: [%3$s]
                      containers:
                        - {name: main, image: 'busybox:1.36', command: %4$s, volumeMounts: [%5$s],
                           readinessProbe: {httpGet: {port: 8000}, periodSeconds: 2, timeoutSeconds: 5}}
                """
                .formatted(name, node, witness.volume(), command(witness), witness.mount());
    }

    /** The same as a guarded WorkloadService with a standby. */
    static String workload(String name, Witness witness, boolean apart) {
        return """
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadService
                metadata: {name: %s}
                spec:
                  image: 'busybox:1.36'
                  replicas: 1
                  gracePeriod: 2s
                  guard: {standbys: 1}
                  command: %s
                  healthCheckPath: /
                  ports: [{name: http, containerPort: 8000, servicePort: 8000}]
                  template: {spec: {affinity: %s, volumes: [%s], containers: [{name: main, volumeMounts: [%s]}]}}
                """.formatted(name, command(witness), affinity(name, apart), witness.volume(), witness.mount());
    }

    /** Sends one request on a new connection; empty if it fails. */
    OptionalLong request() {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            Matcher response = RESPONSE
                    .matcher(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return response.matches() ? OptionalLong.of(Long.parseLong(response.group(1))) : OptionalLong.empty();
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    long awaitEpochAbove(long epoch) {
        return Cluster.await("the Service " + name + " responds with an epoch above " + epoch)
                .until(() -> request().orElse(0), served -> served > epoch);
    }

    private static String command(Witness witness) {
        return "[sh, -c, " + witness.command().replaceFirst("\"$",
                "; echo \\${HIGHLANDER_EPOCH:-0} >/tmp/index.html; exec httpd -f -p 8000 -h /tmp\"") + "]";
    }

    private static String affinity(String name, boolean apart) {
        return apart
                ? "{podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
                        + " [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: " + name
                        + "}}}]}}"
                : "{}";
    }
}
