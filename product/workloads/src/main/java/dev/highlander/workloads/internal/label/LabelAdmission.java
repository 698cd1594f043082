package dev.highlander.workloads.internal.label;

import dev.highlander.workloads.WorkloadSettings;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.guard.label.LabelWebhooks;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.List;

/** {@link LabelWebhooks} under the name that a released method returns. */
public final class LabelAdmission extends LabelWebhooks {
    public LabelAdmission(KubernetesClient client, WorkloadSettings settings, ImageConfig.Source registries,
            List<String> pullSecrets, InstantSource clock) {
        super(client, settings, registries, pullSecrets, clock);
    }
}
