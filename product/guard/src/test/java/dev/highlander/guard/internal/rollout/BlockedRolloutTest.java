package dev.highlander.guard.internal.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.rollout.BlockedRollout.Result;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockedRolloutTest {
    private static final String GUARDED = "'template': {'metadata': {'labels': {'" + BlockedRollout.INJECTED
            + "': 'true'}}}";
    private static final String PLAIN = "'template': {}";
    private static final String OLD = set("old", "web", PLAIN, 1, 1);
    private static final String NEW = set("new", "web", GUARDED, 1, 1);

    private final List<String> patches = new ArrayList<>();

    @Test
    void theUnguardedReplicaSetOfThatDeploymentIsScaledToZeroAtTheVersionThatWasRead() throws IOException {
        assertThat(unblock(GUARDED, OLD, NEW, set("other", "worker", PLAIN, 1, 1))).isEqualTo(Result.UNBLOCKED);
        assertThat(patches).singleElement().asString().contains("/replicasets/old/scale", "\"replicas\":0",
                "\"resourceVersion\":\"7\"");
    }

    @Test
    void anUpdateOfAGuardedDeploymentIsLeftAlone() throws IOException {
        assertThat(unblock(GUARDED, set("first", "web", PLAIN, 0, 0), set("old", "web", GUARDED, 1, 1), NEW))
                .isEqualTo(Result.NOT_BLOCKED);
        assertThat(patches).isEmpty();
    }

    @Test
    void theOldPodStaysUntilAGuardedOneExists() throws IOException {
        assertThat(unblock(GUARDED, OLD)).isEqualTo(Result.WAITING);
        assertThat(unblock(GUARDED, OLD, set("rejected", "web", GUARDED, 1, 0))).isEqualTo(Result.WAITING);
        assertThat(unblock("'paused': true, " + GUARDED, OLD, NEW)).isEqualTo(Result.WAITING);
        assertThat(patches).isEmpty();
    }

    @Test
    void aRollbackThatKubernetesHasStoppedHalfWayThroughScalingGoesOn() throws IOException {
        String marked = NEW.replace("'resourceVersion'",
                "'annotations': {'deployment.kubernetes.io/desired-replicas': '%d'}, 'resourceVersion'");
        String empty = set("old", "web", PLAIN, 0, 0);
        assertThat(unblock(PLAIN, marked.formatted(1), empty)).isEqualTo(Result.WAITING);
        assertThat(unblock(PLAIN, marked.formatted(2), empty)).isEqualTo(Result.UNBLOCKED);
        assertThat(patches).singleElement().asString().contains("/replicasets/new/scale");
    }

    @Test
    void theAdoptionJobWaitsForTheGuardAndNeverStopsAGuardedPod() {
        assertThat(Adoption.attempt((_, _, _) -> new Response(404, ""), "default", "web")).isPresent();
        assertThat(Adoption.attempt((_, _, _) -> new Response(503, "{}"), "default", "web")).isPresent();
        assertThat(Adoption.attempt(api(PLAIN, OLD, NEW), "default", "web")).isPresent();
        assertThat(Adoption.attempt(api(GUARDED, OLD), "default", "web")).isPresent();
        assertThat(Adoption.attempt(api(GUARDED, NEW), "default", "web")).isEmpty();
        assertThat(patches).isEmpty();

        assertThat(Adoption.attempt(api(GUARDED, OLD, NEW), "default", "web")).isEmpty();
        assertThat(patches).singleElement().asString().contains("/replicasets/old/scale");
    }

    private Result unblock(String spec, String... sets) throws IOException {
        return BlockedRollout.read(api(spec, sets), "default", "web").orElseThrow().unblock();
    }

    private KubernetesApi api(String spec, String... sets) {
        return (method, path, body) -> {
            if (method.equals("PATCH")) {
                patches.add(path + body);
            }
            return new Response(200, (path.contains("/deployments/")
                    ? "{'metadata': {'uid': 'web'}, 'spec': {'replicas': 1, " + spec + "}}"
                    : "{'items': [" + String.join(",", sets) + "]}").replace('\'', '"'));
        };
    }

    private static String set(String name, String owner, String template, int wanted, int created) {
        return ("{'metadata': {'name': '%s', 'resourceVersion': '7', 'ownerReferences': [{'uid': '%s'}]},"
                + " 'spec': {'replicas': %s, %s}, 'status': {'replicas': %s}}")
                .formatted(name, owner, wanted, template, created);
    }
}
