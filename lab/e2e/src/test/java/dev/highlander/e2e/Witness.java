package dev.highlander.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Sees from outside Kubernetes how often a workload started, and whether two instances ever ran at once. Each instance appends its own id to a
 * file on the node ten times a second until its container ends, so that a SIGKILL hides nothing.
 *
 * <pre>
 * script: {commands: [%s, "sleep 1000"]}    witness.command()
 * template: %s                              witness.template()
 * </pre>
 */
final class Witness {
    private final Path directory;

    Witness(Cluster cluster) {
        directory = cluster.newDirectory("witness-");
    }

    /** The directory that pods see as {@code /witness}; a test may exchange files of its own through it. */
    Path directory() {
        return directory;
    }

    /** A quoted YAML string for the start of {@code script.commands}. The loop is detached, so it gets no stop signal. */
    String command() {
        return "\"read -r id </proc/sys/kernel/random/uuid; echo $id >>/witness/beats;"
                + " (trap '' TERM; eval 'while sleep 0.1; do echo $id >>/witness/beats; done &')\"";
    }

    /** A pod template in one line of YAML that mounts the directory in the main container. */
    String template() {
        return "{spec: {volumes: [%s], containers: [{name: main, volumeMounts: [%s]}]}}".formatted(volume(), mount());
    }

    /** For a template of the test's own: an entry of {@code volumes}. */
    String volume() {
        return "{name: witness, hostPath: {path: %s}}".formatted(directory);
    }

    /** For a template of the test's own: an entry of {@code volumeMounts}. */
    String mount() {
        return "{name: witness, mountPath: /witness}";
    }

    int starts() {
        return (int) turns().stream().distinct().count();
    }

    /** How often an instance was heard again after another one had been. */
    int overlaps() {
        List<String> turns = turns();
        return turns.size() - (int) turns.stream().distinct().count();
    }

    long beatsOfTheFirst() {
        List<String> beats = beats();
        return beats.stream().filter(id -> id.equals(beats.getFirst())).count();
    }

    /** The ids in the order of their beats, without immediate repetitions. */
    private List<String> turns() {
        List<String> turns = new ArrayList<>();
        for (String id : beats()) {
            if (turns.isEmpty() || !turns.getLast().equals(id)) {
                turns.add(id);
            }
        }
        return turns;
    }

    private List<String> beats() {
        Path beats = directory.resolve("beats");
        try {
            return Files.exists(beats) ? Files.readAllLines(beats) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
