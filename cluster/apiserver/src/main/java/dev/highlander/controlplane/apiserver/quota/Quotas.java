package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Kubernetes' {@code ResourceQuota} admission plugin. Rejects writes that would exceed a quota, and adds the others to
 * its usage. It must run last, so that writes rejected by other plugins are not counted.
 *
 * <p>Deletions release nothing here. The quota controller recomputes usage, which also corrects charges for writes that
 * later failed.
 */
public final class Quotas implements AdmissionStep {
    private static final String QUOTAS = "resourcequotas";
    /** The resources whose usage can grow on update. */
    private static final Set<String> GROWING = Set.of("services", "persistentvolumeclaims");

    private final QuotaEvaluator evaluator;

    public Quotas(QuotaBook book) {
        this.evaluator = new QuotaEvaluator(book);
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || !request.subresource().isEmpty() || !request.kind().namespaced()
                || request.kind().plural().equals("events") || cluster.list(QUOTAS, request.namespace()).isEmpty()) {
            return;
        }
        Charge charge = charge(request, object);
        if (charge == null) {
            return;
        }
        try {
            evaluator.add(request.namespace(), charge, request.dryRun());
        } catch (Charge.RefusedException e) {
            throw ApiStatus.forbidden(request.kind().group(), request.kind().plural(), request.name(),
                    String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable Charge charge(AdmissionRequest request, ObjectNode object) {
        String group = request.kind().group();
        String plural = request.kind().plural();
        ResourceList usage = ObjectUsage.of(group, plural, object);
        boolean pod = request.isAbout("", "pods");
        if (request.operation() == Operation.CREATE) {
            return new Charge(pod, object, usage);
        }
        if (request.old() == null || !group.isEmpty() || !GROWING.contains(plural)) {
            return null;
        }
        ResourceList more = usage.minus(ObjectUsage.of(group, plural, request.old())).withoutZeros();
        return more.isEmpty() ? null : new Charge(pod, object, more);
    }
}
