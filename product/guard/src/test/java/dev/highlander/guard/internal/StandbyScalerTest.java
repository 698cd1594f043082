package dev.highlander.guard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.KubernetesApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StandbyScalerTest {
    private static final String GUARDED = "\"" + StandbyScaler.REPLICAS + "\": \"3\"";

    @Test
    void standbysAreScaledOnceAndOnlyAtTheResourceVersionThatWasRead() throws IOException {
        assertThat(patches(1, GUARDED)).singleElement().asString().contains("/deployments/web/scale", "\"replicas\":3",
                "\"resourceVersion\":\"7\"");
    }

    @Test
    void anObjectThatIsUnguardedOrScaledToZeroIsLeftAlone() throws IOException {
        assertThat(patches(1, "")).isEmpty();
        assertThat(patches(0, GUARDED)).isEmpty();
    }

    private static List<String> patches(int replicas, String annotations) throws IOException {
        List<String> patches = new ArrayList<>();
        StandbyScaler scaler = new StandbyScaler((method, path, body) -> {
            if (method.equals("PATCH")) {
                patches.add(path + body);
            }
            return new KubernetesApi.Response(200,
                    """
                            {"metadata": {"resourceVersion": "7"}, "spec": {"replicas": %s, "template": {"metadata": {"annotations": {%s}}}}}
                            """
                            .formatted(replicas, annotations));
        }, "default", Map.of(StandbyScaler.TARGET, "deployments/web"));
        scaler.scale();
        scaler.scale();
        return patches;
    }
}
