package dev.highlander.app.doctor;

import dev.highlander.app.controller.Definitions;
import dev.highlander.resources.custom.CustomResources;
import io.fabric8.kubernetes.api.model.APIResourceList;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;

/** Checks that this version's CRDs are installed. */
record CrdCheck(KubernetesClient client) implements Check {
    private static final String APPLY = "kubectl apply --server-side -f deploy/crds";

    @Override
    public List<Finding> run() {
        List<String> missing = new ArrayList<>();
        List<String> different = new ArrayList<>();
        List<String> newer = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        for (GenericKubernetesResource definition : CustomResources.definitions(CustomResources.GROUP)) {
            String name = definition.getMetadata().getName();
            try {
                switch (Definitions.state(client, definition)) {
                    case MISSING -> missing.add(name);
                    case DIFFERENT -> different.add(name);
                    case NEWER -> newer.add(name);
                    case CURRENT -> {
                    }
                }
            } catch (KubernetesClientException e) {
                if (e.getCode() != 403) {
                    throw e;
                }
                (isServed(name) ? unreadable : missing).add(name);
            }
        }
        List<Finding> problems = new ArrayList<>();
        if (!missing.isEmpty()) {
            String message = "not installed: " + String.join(", ", missing);
            problems.add(PermissionCheck.allowed(client, "apiextensions.k8s.io", "customresourcedefinitions", "create",
                    "", "")
                            ? Finding.warn(message, "start a controller, which installs them; or " + APPLY)
                            : Finding.fail(message + "; this account cannot create them",
                                    "as an administrator: " + APPLY));
        }
        if (!different.isEmpty()) {
            problems.add(Finding.warn("of another version: " + String.join(", ", different), APPLY));
        }
        if (!newer.isEmpty()) {
            problems.add(Finding.warn(
                    "of a newer release, whose new fields this version rejects: " + String.join(", ", newer),
                    "upgrade Highlander; do not apply older CRDs, which would erase those fields from all workloads"));
        }
        if (!unreadable.isEmpty()) {
            problems.add(Finding.skip("installed, but their version cannot be read: " + String.join(", ", unreadable),
                    "let the account get these customresourcedefinitions"));
        }
        return Finding.orOk(problems, "installed, and of this version");
    }

    /** Discovery is open to every account. */
    private boolean isServed(String name) {
        APIResourceList served = client.getApiResources(CustomResources.GROUP + "/" + CustomResources.VERSION);
        return served != null && served.getResources().stream()
                .anyMatch(resource -> name.equals(resource.getName() + "." + CustomResources.GROUP));
    }
}
