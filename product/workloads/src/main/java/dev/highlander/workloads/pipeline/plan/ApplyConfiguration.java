package dev.highlander.workloads.pipeline.plan;

import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** What to send by server-side apply so that an object becomes the desired one: our own fields, with the immutable ones as they are. */
final class ApplyConfiguration {
    private static final String HEADLESS = "None";

    private ApplyConfiguration() {}

    /**
     * The configuration.
     *
     * @param keepPods whether the pod template stays exactly as it is, so that no pod is replaced
     * @return empty if an immutable field has to change
     */
    static Optional<HasMetadata> of(HasMetadata present, HasMetadata wanted, boolean keepPods) {
        ObjectMeta metadata = new ObjectMetaBuilder(wanted.getMetadata()).withUid(present.getMetadata().getUid())
                .withResourceVersion(present.getMetadata().getResourceVersion())
                .addToAnnotations(Marks.OWN_NAMES, String.join(",", new MarkedObject(wanted).ownNames())).build();
        Optional<PodTemplateSpec> template = PodTemplates.of(keepPods ? present : wanted);
        return switch (wanted) {
            case Deployment deployment ->
                Optional.of(new DeploymentBuilder(deployment).withMetadata(metadata).editSpec()
                        .withSelector(((Deployment) present).getSpec().getSelector())
                        .withTemplate(template.orElseThrow()).endSpec().build());
            case StatefulSet set -> {
                var old = ((StatefulSet) present).getSpec();
                yield !claims(old.getVolumeClaimTemplates()).equals(claims(set.getSpec().getVolumeClaimTemplates()))
                        || !Objects.equals(old.getServiceName(), set.getSpec().getServiceName())
                                ? Optional.empty()
                                : Optional.of(new StatefulSetBuilder(set).withMetadata(metadata).editSpec()
                                        .withSelector(old.getSelector())
                                        .withPodManagementPolicy(old.getPodManagementPolicy())
                                        .withVolumeClaimTemplates(old.getVolumeClaimTemplates())
                                        .withTemplate(template.orElseThrow()).endSpec().build());
            }
            // Its template is for future runs: changing it replaces no pod.
            case CronJob cron -> Optional.of(new CronJobBuilder(cron).withMetadata(metadata).build());
            case Service service -> {
                // A cluster IP can be neither added nor removed. One that is not needed is kept, as somebody may use it.
                String address = ((Service) present).getSpec().getClusterIP();
                yield HEADLESS.equals(address) && !HEADLESS.equals(service.getSpec().getClusterIP())
                        ? Optional.empty()
                        : Optional.of(new ServiceBuilder(service).withMetadata(metadata).editSpec()
                                .withClusterIP(address).endSpec().build());
            }
            default -> throw new IllegalArgumentException("no workload has a " + wanted.getKind());
        };
    }

    /** Size and storage class by name. */
    private static Map<String, List<Object>> claims(List<PersistentVolumeClaim> templates) {
        Map<String, List<Object>> claims = new HashMap<>();
        for (PersistentVolumeClaim template : templates) {
            Quantity size = template.getSpec().getResources().getRequests().get("storage");
            claims.put(template.getMetadata().getName(),
                    List.of(size == null ? BigDecimal.ZERO : size.getNumericalAmount().stripTrailingZeros(),
                            Objects.requireNonNullElse(template.getSpec().getStorageClassName(), "")));
        }
        return claims;
    }
}
