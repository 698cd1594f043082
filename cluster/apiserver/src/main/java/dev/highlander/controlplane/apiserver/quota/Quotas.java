package dev.highlander.controlplane.apiserver.quota;

import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.rules.PodParts;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Set;

/**
 * Kubernetes' {@code ResourceQuota} admission plugin. Rejects writes that would exceed a quota, and adds the others to
 * its usage. It must run last, so that writes rejected by other plugins are not counted.
 *
 * <p>Deletions release nothing here. The quota controller recomputes usage, which also corrects charges for writes that
 * later failed.
 */
public final class Quotas implements AdmissionStep {
    private static final String QUOTAS = "resourcequotas";
    private static final Set<String> EVENT_GROUPS = Set.of("", "events.k8s.io");

    private final QuotaEvaluator evaluator;

    public Quotas(QuotaBook book) {
        this.evaluator = new QuotaEvaluator(book);
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || !canAddUsage(request, object) || cluster.list(QUOTAS, request.namespace()).isEmpty()) {
            return;
        }
        Charge charge = new Charge(request.kind().group(), request.kind().plural(), object, request.old());
        try {
            evaluator.add(request.namespace(), charge, request.dryRun());
        } catch (Charge.RefusedException e) {
            throw ApiStatus.forbidden(request.kind().group(), request.kind().plural(), request.name(),
                    String.valueOf(e.getMessage()));
        }
    }

    private static boolean canAddUsage(AdmissionRequest request, ObjectNode object) {
        Kind kind = request.kind();
        ObjectNode old = request.old();
        if (old == null) {
            boolean event = kind.plural().equals("events") && EVENT_GROUPS.contains(kind.group());
            boolean stored = !request.isReview() && !request.isAbout("", "bindings");
            return stored && kind.namespaced() && request.subresource().isEmpty() && !event;
        }
        return switch (kind.storage().collection()) {
            case "services", "persistentvolumeclaims" ->
                !ObjectUsage.of("", kind.plural(), object).equals(ObjectUsage.of("", kind.plural(), old));
            // A deadline moves a pod into the scope Terminating.
            case "pods" -> request.subresource().equals(PodParts.RESIZE)
                    || object.path("spec").has("activeDeadlineSeconds") != old.path("spec")
                            .has("activeDeadlineSeconds");
            default -> false;
        };
    }
}
