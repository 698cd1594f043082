package dev.highlander.guard.internal.pod;

import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The pod template of a Deployment, ReplicaSet or StatefulSet that {@link Json} has flattened.
 *
 * @param object the JSON pointer of that object; empty unless it is an item of a list
 */
public record FlatTemplate(Map<String, String> fields, String object) {
    /** The annotation of a declared workload's pods with a digest of their image name, command and environment. */
    public static final String PROGRAM = "highlander.plexobject.io/program";

    private static final String AGENT = "highlander-guard";

    /** Reads the object at a path. Empty if it is missing, or the agent may not read it. */
    public static Optional<FlatTemplate> read(KubernetesApi api, String path) throws IOException {
        KubernetesApi.Response response = api.send("GET", path, "");
        return response.status() == 404 || response.status() == 403
                ? Optional.empty()
                : Optional.of(new FlatTemplate(Json.flatten(response.succeeded()), ""));
    }

    /** Empty if it is missing. */
    public String label(String key) {
        return metadata("labels", key);
    }

    /** Empty if it is missing. */
    public String annotation(String key) {
        return metadata("annotations", key);
    }

    /** Whether it has the guard's agent. A labelled template has none, because its pods get theirs at admission. */
    public boolean hasAgent() {
        return containers("initContainers").anyMatch(container -> AGENT.equals(fields.get(container + "/name")));
    }

    /** The images by the names of their containers. */
    public Map<String, String> images() {
        return Stream.concat(containers("initContainers"), containers("containers"))
                .collect(Collectors.toMap(container -> fields.getOrDefault(container + "/name", ""),
                        container -> fields.getOrDefault(container + "/image", "")));
    }

    /** The fields of the pod's spec, by their pointers within it. */
    public Map<String, String> spec() {
        String prefix = object + "/spec/template/spec/";
        return fields.entrySet().stream().filter(field -> field.getKey().startsWith(prefix))
                .collect(Collectors.toMap(field -> field.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    private String metadata(String field, String key) {
        return fields.getOrDefault(object + "/spec/template/metadata/" + field + "/" + key.replace("/", "~1"), "");
    }

    private Stream<String> containers(String list) {
        return IntStream.iterate(0, i -> i + 1).mapToObj(i -> object + "/spec/template/spec/" + list + "/" + i)
                .takeWhile(container -> fields.containsKey(container + "/name"));
    }
}
