package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Case.Step;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Carries out a step on one workload. Throws an {@link AssertionError} if a command fails, or does not have its direct effect. */
record Operations(Workload workload) {
    /** Longer than a hand-over to a standby, which must not pass for a stop. */
    private static final int SILENT_SECONDS = 5;

    void perform(Step step) {
        Installer installer = workload.installer();
        switch (step.operation()) {
            case INSTALL -> {
                installer.createPrerequisites();
                installer.apply(step.revision());
                workload.startClient();
            }
            case ADD_GUARD, UPGRADE, REAPPLY, ADD_LABEL, MOVE_TO_LABEL, REMOVE_LABEL ->
                installer.apply(step.revision());
            case REPLACE -> installer.replace(step.revision());
            case HELM_ROLLBACK -> installer.rollBack(step.revision());
            case ROLLOUT_UNDO -> kubectl("rollout undo " + object());
            case ROLLOUT_RESTART -> kubectl("rollout restart " + object());
            case SCALE_TO_0_AND_1 -> {
                scaleToZero(object());
                kubectl("scale --replicas=1 " + object());
            }
            case SCALE_TO_0_AND_REAPPLY -> {
                scaleToZero("deployments,statefulsets -l app=" + workload.manifest().name());
                installer.apply(step.revision());
                if (!shape().writesReplicas()) { // no tool restores a field that the manifest does not have
                    kubectl("scale --replicas=1 " + object());
                }
            }
            case CRASH_MAIN -> workload.records().crash(server());
            case CRASH_SIDECAR -> crashSidecar();
            case DELETE_POD, ROTATE_CERTIFICATE -> kubectl("delete pod --wait=false " + server().pod());
            case NODE_CUT, UNINSTALL -> {
                // These hit both workloads at once: see CaseRun.
            }
        }
    }

    private void scaleToZero(String objects) {
        kubectl("scale --replicas=0 " + objects);
        AtomicInteger lastLine = new AtomicInteger(-1);
        AtomicInteger silentPolls = new AtomicInteger();
        boolean stopped = Workload.happens(CaseRun.TIMEOUT, () -> {
            int line = workload.records().heartbeats().lastActiveLine();
            silentPolls.set(lastLine.getAndSet(line) == line ? silentPolls.get() + 1 : 0);
            return silentPolls.get() >= SILENT_SECONDS;
        });
        require(stopped, "an active container still runs", CaseRun.TIMEOUT);
    }

    private void crashSidecar() {
        String name = shape().crashingSidecar().orElseThrow().name();
        String podUid = server().podUid();
        int now = workload.records().heartbeats().lines();
        workload.records().crash(instancesOf(name, 0).filter(instance -> instance.podUid().equals(podUid))
                .reduce((_, later) -> later)
                .orElseThrow(() -> new AssertionError(name + " has never run in the serving pod")));
        require(Workload.happens(CaseRun.TIMEOUT, () -> instancesOf(name, now).findAny().isPresent()),
                name + " has not started again", CaseRun.TIMEOUT);
    }

    private Stream<Instance> instancesOf(String container, int fromLine) {
        return workload.records().heartbeats().startedBetween(fromLine, Integer.MAX_VALUE).stream()
                .filter(instance -> instance.container().equals(container));
    }

    private static void require(boolean happened, String otherwise, Duration timeout) {
        if (!happened) {
            throw new AssertionError(otherwise + " after " + timeout.toSeconds() + " s");
        }
    }

    private Instance server() {
        return workload.server().orElseThrow();
    }

    private Shape shape() {
        return workload.manifest().testCase().shape();
    }

    private String object() {
        return (shape().kind().isStatefulSet() ? "statefulset/" : "deployment/") + workload.manifest().name();
    }

    private void kubectl(String line) {
        workload.installer().run("", "kubectl " + line);
    }
}
