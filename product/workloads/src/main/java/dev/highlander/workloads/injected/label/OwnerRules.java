package dev.highlander.workloads.injected.label;

import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.NodeSelectors;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;

/** The shapes that the label can guard. Each method throws a {@link ManifestException} with the remedy. Pure. */
final class OwnerRules {
    private static final String LABEL = "the label " + InjectedMarks.GUARD;
    /** The chart and the manifests put it on the controllers' pods. */
    private static final String CONTROLS = "highlander.plexobject.io/controls";

    private static final int MAX_ITEMS = 64;

    private OwnerRules() {}

    /** Rejects a label that would guard nothing, or the wrong thing. */
    static void checkLabel(ManifestObject owner) {
        if (!owner.hasGuardLabel()) {
            throw owner.error(LABEL + ": found `" + owner.podLabels().get(InjectedMarks.GUARD)
                    + "`, expected \"true\" or \"false\"");
        }
        if (owner.podLabels().containsKey(CONTROLS)) {
            throw owner.error("Highlander's controllers cannot have " + LABEL
                    + ", because none could start without another; remove it");
        }
    }

    static void checkShape(ManifestObject owner) {
        if (Marks.MANAGER.equals(owner.podLabels().get(Marks.MANAGED_BY))) {
            throw owner.error("it belongs to a declared workload; set `guard` in its spec instead of " + LABEL);
        }
        if (owner.is(ManifestObject.STATEFUL_SET)) {
            int _ = owner.ordinals();
            return;
        }
        if (!owner.is(ManifestObject.DEPLOYMENT)) {
            throw owner.error(LABEL + " guards only Deployments and StatefulSets; remove it from this template."
                    + " `highlander inject` also guards CronJobs");
        }
        if (owner.replicas() > 1) {
            throw owner.error("spec.replicas: found `" + owner.replicas() + "`, expected 0 or 1 with " + LABEL
                    + "; for standbys, use `highlander inject`");
        }
        if (!owner.text("/spec/strategy/type").equals("Recreate")) {
            throw owner.error("spec.strategy.type: found `" + owner.text("/spec/strategy/type")
                    + "`, expected `Recreate` with "
                    + LABEL + "; set `strategy: {type: Recreate, rollingUpdate: null}`, or use `highlander inject`."
                    + " The chart's value may have another name. Give Helm 4 --server-side=false for this one upgrade");
        }
    }

    /** The cost of a review grows faster than these lists. */
    static void checkSize(ManifestObject object) {
        String pod = object.is("Pod") ? "/spec" : "/spec/template/spec";
        // A pod also has what webhooks add.
        int most = object.is("Pod") ? 2 * MAX_ITEMS : MAX_ITEMS;
        checkSize(object, pod + "/containers", most);
        checkSize(object, pod + "/initContainers", most);
        checkSize(object, pod + "/volumes", 4 * most);
        checkSize(object, "/spec/volumeClaimTemplates", most);
    }

    private static void checkSize(ManifestObject object, String list, int most) {
        if (object.tree().at(list).size() > most) {
            throw object.error(list.substring(1).replace('/', '.') + ": found " + object.tree().at(list).size()
                    + " items, expected at most " + most + " with " + LABEL + "; use `highlander inject`");
        }
    }

    /** {@code architectures} are those of the agent's image; any if empty. */
    static void checkPlatform(ManifestObject owner, PodSpec pod, List<String> architectures) {
        if (!NodeSelectors.allows(pod, "kubernetes.io/os", "linux")) {
            throw owner.error("its pod excludes Linux nodes, and the guard runs on no others; remove " + LABEL);
        }
        if (!architectures.isEmpty()
                && architectures.stream().noneMatch(each -> NodeSelectors.allows(pod, "kubernetes.io/arch", each))) {
            throw owner.error("its pod requires another kubernetes.io/arch than " + String.join(" or ", architectures)
                    + ", which Highlander's image has; build that with `highlander image --architecture amd64,arm64`,"
                    + " or correct the chart's guard.architectures");
        }
    }

    /** Under {@code inject}, the further replicas of a StatefulSet without claims are standbys. Under the label they would all run. */
    static void checkMove(ManifestObject before, ManifestObject owner) {
        if (before.isGuarded() && owner.replicas() > 1 && owner.tree().at("/spec/volumeClaimTemplates").isEmpty()) {
            throw owner.error(
                    "spec.replicas: found `" + owner.replicas() + "`. Under `highlander inject` one of them runs the"
                            + " program, and under " + LABEL + " each would; set 1 for this change");
        }
    }

    static void checkSiblings(ManifestObject owner, List<ManifestObject> siblings) {
        for (ManifestObject other : siblings) {
            if (Owners.haveSameLabels(owner, other)) {
                throw owner.error(
                        "its pods have the same labels as those of " + other + "; give one of them another label");
            }
        }
    }

    /** A container that only has the agent's name must not pass for a guard. */
    static void checkExistingGuard(ManifestObject object, PodSpec pod) {
        if (OrdinalLeases.lease(pod, 0).isEmpty() || PodContainers.of(null, pod).guarded().isEmpty()) {
            throw object
                    .error("it has an init container " + GuardedPod.AGENT + ", but no guard; rename that container");
        }
    }
}
