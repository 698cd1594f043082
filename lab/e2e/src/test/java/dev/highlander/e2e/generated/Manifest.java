package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Shape.Container;
import dev.highlander.e2e.generated.Shape.Handler;
import dev.highlander.e2e.generated.Shape.Kind;
import dev.highlander.e2e.generated.Shape.Probe;
import dev.highlander.e2e.generated.Shape.ProbeType;
import dev.highlander.e2e.generated.Shape.Role;
import dev.highlander.e2e.generated.Shape.Volume;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders a case as the YAML of a chart, before {@code inject}. All objects have the name and the label {@code app=NAME}.
 *
 * @param records the folder that every container mounts as {@code /records}
 * @param isTwin whether a Deployment gets {@code Recreate}, so that it stops before it starts
 */
record Manifest(Case testCase, String name, Path records, boolean isTwin) {
    static final int PORT = 8080;
    private static final String ANNOTATION = "inject.highlander.plexobject.io/";

    /** An exec probe starts a process in the container, which costs far more than a request. */
    static int periodSeconds(Handler handler) {
        return handler == Handler.EXEC ? 4 : 2;
    }

    /** What the manifest refers to and the tool does not manage. */
    String prerequisites() {
        return """
                apiVersion: v1
                kind: Secret
                metadata: {name: %1$s, labels: {app: %1$s}}
                stringData: {password: generated}
                """.formatted(name) + (shape().volume() != Volume.SHARED
                ? ""
                : """
                        ---
                        apiVersion: v1
                        kind: PersistentVolume
                        metadata: {name: %1$s, labels: {app: %1$s}}
                        spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteMany], storageClassName: %1$s, hostPath: {path: %2$s}}
                        ---
                        apiVersion: v1
                        kind: PersistentVolumeClaim
                        metadata: {name: %1$s, labels: {app: %1$s}, annotations: {highlander.plexobject.io/accept-late-writes: "true"}}
                        spec: {resources: {requests: {storage: 1Mi}}, accessModes: [ReadWriteMany], storageClassName: %1$s}
                        """
                        .formatted(name, records));
    }

    String render(Revision revision) {
        return service(name, "") + (shape().kind() == Kind.STATEFUL_SET_HEADLESS
                ? service(name + "-headless", "clusterIP: None, ")
                : "") + """
                        apiVersion: apps/v1
                        kind: %2$s
                        metadata: {name: %1$s, labels: {app: %1$s}}
                        spec:
                        %3$s  selector: {matchLabels: {app: %1$s}}
                          template:
                            metadata:
                              labels: {app: %1$s%6$s}
                              annotations: {%4$s}
                            spec:
                        %5$s""".formatted(name, shape().kind().isStatefulSet() ? "StatefulSet" : "Deployment",
                        lines(objectFields(), 2), annotations(revision), lines(podFields(revision), 6),
                        revision.labelled() && !isTwin ? ", highlander.plexobject.io/guard: 'true'" : "");
    }

    private Shape shape() {
        return testCase.shape();
    }

    private String service(String serviceName, String fields) {
        return """
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s, labels: {app: %2$s}}
                spec: {%3$sselector: {app: %2$s}, ports: [{port: %4$s}]}
                ---
                """.formatted(serviceName, name, fields, PORT);
    }

    private List<String> objectFields() {
        Kind kind = isTwin && !shape().kind().isStatefulSet() ? Kind.DEPLOYMENT_RECREATE : shape().kind();
        return List.of(shape().writesReplicas() ? "replicas: 1" : "", switch (kind) {
            case DEPLOYMENT -> "";
            case DEPLOYMENT_RECREATE -> "strategy: {type: Recreate}";
            case DEPLOYMENT_NO_SURGE -> "strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}";
            case STATEFUL_SET -> "serviceName: " + name;
            case STATEFUL_SET_HEADLESS -> "serviceName: " + name + "-headless";
        });
    }

    /** The twin gets them too, so that its pod is replaced whenever the guard is added or removed. */
    private String annotations(Revision revision) {
        if (!revision.guarded()) {
            return "";
        }
        String passive = shape().containers().stream().filter(container -> !container.active()).map(Container::name)
                .collect(Collectors.joining(","));
        return "%1$senabled: 'true', %1$sstandbys: '%2$s'".formatted(ANNOTATION, shape().standbys())
                + (passive.isEmpty() ? "" : ", " + ANNOTATION + "passive: '" + passive + "'");
    }

    private List<String> podFields(Revision revision) {
        List<String> fields = new ArrayList<>(List.of("terminationGracePeriodSeconds: 15"));
        if (testCase.operations().contains(Operation.NODE_CUT)) {
            fields.add(
                    "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference:"
                            + " {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: ["
                            + NodeCut.NODE + "]}]}}]}}");
        }
        fields.add("volumes: [{name: records, hostPath: {path: " + records + "}}" + switch (shape().volume()) {
            case NONE -> "]";
            case EMPTY_DIR -> ", {name: data, emptyDir: {}}]";
            case SHARED -> ", {name: data, persistentVolumeClaim: {claimName: " + name + "}}]";
        });
        List<String> initContainers = shape().containers().stream()
                .filter(container -> container.role() != Role.SIDECAR)
                .map(container -> furtherContainer(container, revision)).toList();
        if (!initContainers.isEmpty()) {
            fields.add("initContainers:");
            fields.addAll(initContainers);
        }
        fields.add("containers:");
        fields.add(container(Shape.MAIN, "main, active", revision, shape().probes().stream().map(Manifest::probe)));
        shape().containers(Role.SIDECAR).forEach(container -> fields.add(furtherContainer(container, revision)));
        return fields;
    }

    private String furtherContainer(Container container, Revision revision) {
        boolean isNative = container.role() == Role.NATIVE_SIDECAR;
        Probe probe = new Probe(isNative ? ProbeType.STARTUP : ProbeType.READINESS, Handler.EXEC, 0);
        return container(container.name(),
                (container.role() == Role.INIT ? "init" : "sidecar") + (container.active() ? ", active" : ", passive"),
                revision, Stream.of(isNative ? "restartPolicy: Always" : "", container.probed() ? probe(probe) : ""));
    }

    private String container(String containerName, String arguments, Revision revision, Stream<String> fields) {
        return """
                - name: %1$s
                  image: %4$s
                  %5$s: [sh, /records/container.sh, %1$s, %2$s]
                  volumeMounts: [{name: records, mountPath: /records}%3$s]
                  env:
                """.formatted(containerName, arguments,
                shape().volume() == Volume.NONE ? "" : ", {name: data, mountPath: /data}",
                revision.labelled() ? Testbed.VERSIONED_IMAGE + revision.version() : "busybox:1.36",
                revision.labelled() ? "args" : "command")
                + lines(variables(revision), 4) + lines(fields.toList(), 2);
    }

    private List<String> variables(Revision revision) {
        return List.of("- {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}",
                variable("VERSION", revision.version()), variable("STOP_SECONDS", shape().stopSeconds()),
                variable("STORE", shape().volume() == Volume.SHARED ? "/data" : "/records"),
                variable("LOADER", shape().loader()),
                variable("COPY", shape().loader().equals(Shape.MAIN) ? "/tmp/copy" : "/data/copy"),
                shape().usesSecret()
                        ? "- {name: PASSWORD, valueFrom: {secretKeyRef: {name: " + name + ", key: password}}}"
                        : "");
    }

    private static String variable(String variableName, Object value) {
        return "- {name: " + variableName + ", value: '" + value + "'}";
    }

    private static String probe(Probe probe) {
        String handler = switch (probe.handler()) {
            case EXEC -> "exec: {command: [test, -p, /tmp/idle]}";
            case HTTP_GET -> "httpGet: {port: " + PORT + "}";
            case TCP_SOCKET -> "tcpSocket: {port: " + PORT + "}";
        };
        String fields = "%s, initialDelaySeconds: %s, periodSeconds: %s, timeoutSeconds: 10".formatted(handler,
                probe.delaySeconds(), periodSeconds(probe.handler()));
        return switch (probe.type()) {
            case STARTUP -> "startupProbe: {" + fields + ", failureThreshold: 15}";
            case READINESS -> "readinessProbe: {" + fields + "}";
            case LIVENESS -> "livenessProbe: {" + fields + ", failureThreshold: 5}";
        };
    }

    /** Indents the texts that are not empty. */
    private static String lines(List<String> texts, int indent) {
        return texts.stream().map(text -> text.indent(indent)).collect(Collectors.joining());
    }
}
