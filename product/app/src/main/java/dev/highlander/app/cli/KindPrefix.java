package dev.highlander.app.cli;

import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.workloads.base.api.ApiErrors;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;

/** Tells kubectl's {@code KIND/NAME} from {@code NAMESPACE/NAME}. */
public final class KindPrefix {
    private KindPrefix() {}

    /** The kind with which a name begins. Empty if there is none, or if the user sees pods in a namespace that is called like it. */
    public static Optional<WorkloadStatusView.Kind> of(String name, KubernetesClient client) {
        return WorkloadStatusView.Kind.ofPrefix(name).filter(_ -> ApiErrors.ifAllowed(() -> client.pods()
                .inNamespace(name.substring(0, name.indexOf('/'))).list(new ListOptionsBuilder().withLimit(1L).build())
                .getItems().isEmpty()).orElse(true));
    }
}
