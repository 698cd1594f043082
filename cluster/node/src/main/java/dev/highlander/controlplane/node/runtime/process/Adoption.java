package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Takes over the attempts that an earlier agent has left: step 3 of {@link ProcessRuntime}. */
record Adoption(Machine machine, PodDirectories directories, Supervision supervision, AttemptWatch watch) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Returns how many of the pod's containers still run. */
    int adopt(PodUid pod) throws IOException, InterruptedException {
        int running = 0;
        for (List<AttemptDirectory> attempts : directories.attempts(pod).values()) {
            for (AttemptDirectory directory : attempts) {
                if (directory.ended()) {
                    directory.deleteSecrets(); // 0.7.0 kept them
                } else if (adopt(directory)) {
                    running++;
                }
            }
        }
        return running;
    }

    private boolean adopt(AttemptDirectory directory) throws IOException, InterruptedException {
        if (directory.voidClaim()) {
            machine.cgroups().remove(directory.attempt());
            FileTree.delete(directory.path());
            return false;
        }
        OutputCollector output = watch.watch(directory);
        if (supervision.over(directory)) {
            supervision.settle(directory, output);
            return false;
        }
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (directory.mainProcess().isEmpty() && !supervision.over(directory) && System.nanoTime() - end < 0) {
            output.await(output.await(-1, Duration.ZERO), Duration.ofMillis(5)); // claimed a moment ago, still preparing
        }
        return true;
    }
}
