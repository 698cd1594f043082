package dev.highlander.workloads.pipeline.provision;

import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.placement.QuotaExcess;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;

/** Keeps a running pod from being stopped for a guarded replacement that admission would reject, by a dry run of that replacement. */
public final class ReplacementCheck {
    private ReplacementCheck() {}

    /** The plan, or a refusal in its place. */
    public static Plan apply(Snapshot snapshot, Plan plan, ApiWriter api) {
        Rendering rendering = snapshot.rendering().filter(it -> it.guard().isPresent()).orElse(null);
        if (rendering == null || plan.actions().stream().noneMatch(action -> replacesPods(action, rendering))) {
            return plan;
        }
        Optional<Pod> running = snapshot.observed().pods().stream()
                .filter(pod -> new PodFacts(pod).running() && !pod.isMarkedForDeletion()).findFirst();
        HasMetadata main = rendering.objects().getFirst().object();
        if (running.isEmpty() || Progress.of(main).filter(progress -> progress.wanted() == 0).isPresent()) {
            return plan;
        }
        try {
            Pod _ = api.dryRun(replacement(main));
            return plan;
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isPermanent(e) && e.getCode() != 400) {
                throw e;
            }
            String message = ApiErrors.message(e);
            return QuotaExcess.endsWith(running.get(), message)
                    ? plan
                    : Planner.refuse(snapshot.scope(), snapshot.observed().objects(), Reason.ReplacementRejected,
                            "the running pod is kept, because its replacement would be rejected: " + message
                                    + ". The guard adds two containers, whose resources `guard.resources` sets");
        }
    }

    private static boolean replacesPods(Action action, Rendering rendering) {
        return switch (action) {
            case Action.Stop stop -> stop.reason() == Action.StopReason.CHANGED
                    || stop.reason() == Action.StopReason.CONFIG_CHANGED;
            case Action.Update update -> hasOtherTemplate(update.object(), rendering);
            case Action.Recreate recreate -> hasOtherTemplate(recreate.object(), rendering);
            default -> false;
        };
    }

    private static boolean hasOtherTemplate(HasMetadata object, Rendering rendering) {
        return (object instanceof Deployment || object instanceof StatefulSet)
                && !new MarkedObject(object).annotation(Marks.TEMPLATE).equals(rendering.safeguards().template());
    }

    private static Pod replacement(HasMetadata main) {
        PodTemplateSpec template = PodTemplates.of(main).orElseThrow();
        PodBuilder pod = new PodBuilder().withMetadata(template.getMetadata()).editOrNewMetadata()
                .withName(main.getMetadata().getName() + "-dry-run").withNamespace(main.getMetadata().getNamespace())
                .endMetadata().withSpec(template.getSpec());
        if (main instanceof StatefulSet set) {
            set.getSpec().getVolumeClaimTemplates().stream().map(claim -> claim.getMetadata().getName())
                    .forEach(name -> pod.editSpec().addNewVolume().withName(name)
                            .withNewPersistentVolumeClaim(name + "-" + main.getMetadata().getName() + "-0", null)
                            .endVolume().endSpec());
        }
        return pod.build();
    }
}
