package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The node's side of {@link StartClaim}.
 *
 * <p>A claim reads {@code main/0 by node one, claim 1f0c9a7e-1}: the last attempt of each app container that may have
 * started, the process that wrote it, and the number of that write. A pod with {@code failover} is claimed as a whole,
 * so its claim lists no attempts.
 */
final class StartClaims {
    private static final Pattern ATTEMPT = Pattern.compile("([a-z0-9-]+)/([0-9]{1,9}) ");

    private StartClaims() {}

    /** The pod, with a claim if it has {@code failover}. Empty if it has changed meanwhile, and may have been withdrawn. */
    static Optional<Pod> claim(Pod pod, PodState work, PodReports reports) {
        if (!StartClaim.isMissing(pod) || pod.isMarkedForDeletion()) {
            return Optional.of(pod);
        }
        return write(pod, Map.of(), work, reports);
    }

    /**
     * Claims an attempt that is about to start, if it must not be repeated. Returns false if the pod has changed meanwhile.
     * This is the last step before the start, so that a restart of the node costs a waiting run nothing.
     */
    static boolean claimAttempt(Pod pod, Attempt attempt, PodState work, PodReports reports) {
        boolean isAppContainer = pod.getSpec().getContainers().stream()
                .anyMatch(container -> container.getName().equals(attempt.container()));
        if (!isAppContainer || !claimsEachAttempt(pod)) {
            return true;
        }
        Map<String, Integer> attempts = new TreeMap<>(work.claimed);
        attempts.put(attempt.container(), attempt.number());
        if (write(work.latest(pod), attempts, work, reports).isEmpty()) {
            return false;
        }
        work.claimed = attempts;
        return true;
    }

    /** Carries the claim over to the pod's next status, without an attempt whose start the runtime has refused. */
    static void addTo(PodStatus status, Pod pod, PodState work) {
        if (!claimsEachAttempt(pod)) {
            return;
        }
        String claim = PodNotice.START_CLAIMED.messageOf(pod);
        if (isOwn(pod, work) && !attemptsOf(pod).equals(work.claimed)) {
            claim = work.claimed.isEmpty() ? "" : describe(pod, work.claimed, work);
        }
        PodNotice.START_CLAIMED.set(status, claim);
    }

    /** Removes the claim if the leader has asked for that, and the program cannot have run. Returns whether the pod must not start. */
    static boolean giveBack(Pod pod, PodState work, PodReports reports) {
        if (StartClaim.isGivenBack(pod)) {
            return true;
        }
        if (StartClaim.isAskedBack(pod) && isOwn(pod, work) && !work.programSpawned && !work.machineFault.isEmpty()) {
            work.givenBack = true;
        }
        if (work.givenBack) {
            PodStatus status = new PodStatusBuilder(pod.getStatus()).build();
            PodNotice.START_CLAIMED.set(status, "");
            PodNotice.START_FAILING.set(status, work.machineFault);
            // After a conflict, the pod's newer version brings the reconciler back here.
            var _ = reports.report(pod, status, work);
        }
        return work.givenBack;
    }

    /** Refuses a pod that may have started before, although this node has no trace of any of its containers. */
    static Optional<Refusal> refusal(Pod pod, PodState work) {
        if (StartClaim.isInDoubt(pod.getMetadata())) {
            return Optional.of(new Refusal(StartClaim.MAY_HAVE_STARTED,
                    "the database has lost changes, so the run may have started already, and is not started again"));
        }
        if (StartClaim.mustNotRepeat(pod) && isOfEarlierProcess(pod, work)) {
            return Optional.of(LostAttempts.REFUSAL);
        }
        return Optional.empty();
    }

    /** Whether the pod has a claim that this process has not written, and so cannot know the outcome of. */
    static boolean isOfEarlierProcess(Pod pod, PodState work) {
        return StartClaim.isMade(pod) && !isOwn(pod, work);
    }

    /** The number of the last claimed attempt, by container. */
    static Map<String, Integer> attemptsOf(Pod pod) {
        Map<String, Integer> attempts = new TreeMap<>();
        Matcher attempt = ATTEMPT.matcher(PodNotice.START_CLAIMED.messageOf(pod));
        while (attempt.find()) {
            attempts.put(attempt.group(1), Integer.valueOf(attempt.group(2)));
        }
        return attempts;
    }

    private static boolean claimsEachAttempt(Pod pod) {
        return StartClaim.mustNotRepeat(pod) && !StartClaim.isRequired(pod);
    }

    private static boolean isOwn(Pod pod, PodState work) {
        return PodNotice.START_CLAIMED.messageOf(pod).contains(work.claimant);
    }

    private static Optional<Pod> write(Pod pod, Map<String, Integer> attempts, PodState work, PodReports reports) {
        PodStatus status = new PodStatusBuilder(pod.getStatus()).build();
        PodNotice.START_CLAIMED.set(status, describe(pod, attempts, work));
        return reports.report(pod, status, work);
    }

    /** No two texts are equal, so a claim is always written. A cached pod may show a claim that has been removed since. */
    private static String describe(Pod pod, Map<String, Integer> attempts, PodState work) {
        StringBuilder claim = new StringBuilder();
        attempts.forEach((container, number) -> claim.append(container).append('/').append(number).append(' '));
        work.claimsSent++;
        return claim + "by node " + pod.getSpec().getNodeName() + ", claim " + work.claimant + "-" + work.claimsSent;
    }
}
