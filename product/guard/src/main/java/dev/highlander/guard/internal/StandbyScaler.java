package dev.highlander.guard.internal;

import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import java.io.IOException;
import java.util.Map;

/**
 * Scales a Deployment or StatefulSet that version 0.3.0 has injected to its standbys, once for each start of an agent. Had the manifest raised {@code replicas} itself, Kubernetes
 * would have started a second pod of the unguarded template first. Not thread-safe.
 *
 * <p>The count is read from the object's present pod template, and the write is conditional on that version. So an object whose guard has been removed is
 * never scaled.
 */
public final class StandbyScaler {
    /** The agent's variable that names the object, as {@code deployments/NAME}. */
    public static final String TARGET = "GUARD_SCALES";
    /** The annotation of the pod template with the number of pods. */
    public static final String REPLICAS = "highlander.plexobject.io/replicas";
    /** The field manager under which it scales. */
    public static final String MANAGER = "highlander-guard";

    private final KubernetesApi api;
    private final String path;
    private boolean done;

    /** Does nothing for an agent without a {@link #TARGET}. */
    public StandbyScaler(KubernetesApi api, String namespace, Map<String, String> environment) {
        String target = environment.getOrDefault(TARGET, "");
        this.api = api;
        this.path = "/apis/apps/v1/namespaces/" + namespace + "/" + target;
        this.done = target.isEmpty();
    }

    /** Whether {@link #scale} has anything left to do. */
    public boolean isDue() {
        return !done;
    }

    /** Scales the object, unless that is done, or it is scaled to 0. Call it again after a failure. */
    public void scale() throws IOException {
        // A rollout changes the object's status several times in a row.
        for (int tries = 1; !done; tries++) {
            Map<String, String> object = Json.flatten(api.send("GET", path, "").succeeded());
            String wanted = object.getOrDefault("/spec/template/metadata/annotations/" + REPLICAS.replace("/", "~1"),
                    "");
            String present = object.getOrDefault("/spec/replicas", "0");
            if (wanted.matches("[1-9][0-9]{0,3}") && !present.equals("0") && !present.equals(wanted)) {
                KubernetesApi.Response response = api.send("PATCH", path + "/scale?fieldManager=" + MANAGER,
                        Json.write(Map.of("spec", Map.of("replicas", Long.parseLong(wanted)), "metadata",
                                Map.of("resourceVersion", object.getOrDefault("/metadata/resourceVersion", "")))));
                if (response.status() == 409 && tries < 3) {
                    continue;
                }
                String _ = response.succeeded();
            }
            done = true;
        }
    }
}
