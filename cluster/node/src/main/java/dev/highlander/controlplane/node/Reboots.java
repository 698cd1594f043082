package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Notices that the machine has rebooted. Volumes in memory are then empty, so init containers must run again. */
final class Reboots {
    private Reboots() {}

    /**
     * Returns the attempts that ran before this boot. The first agent of a boot lists them in a file that is named after the
     * boot ID, so that a restart of the agent runs nothing a second time.
     *
     * @param directory holds that file, and no other
     */
    static Set<Attempt> attemptsBefore(String bootId, Path directory, ContainerRuntime runtime) throws IOException {
        AttemptList list = new AttemptList(Files.createDirectories(directory).resolve("before-" + bootId));
        if (!Files.exists(list.file())) {
            List<String> earlierBoots = PodFolders.names(directory);
            list.write(earlierBoots.isEmpty() ? List.of() : attemptsOfStoppedPods(runtime));
            for (String name : earlierBoots) {
                Files.deleteIfExists(directory.resolve(name));
            }
        }
        return list.read();
    }

    private static List<Attempt> attemptsOfStoppedPods(ContainerRuntime runtime) throws IOException {
        List<Attempt> attempts = new ArrayList<>();
        for (ObservedPod pod : runtime.list()) {
            if (!pod.lives()) {
                pod.containers().values().forEach(history -> attempts.add(history.current().attempt()));
            }
        }
        return attempts;
    }
}
