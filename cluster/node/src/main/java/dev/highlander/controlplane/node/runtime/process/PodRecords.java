package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The pods that the process runtime has on its disk, and their containers' states. Thread-safe. */
final class PodRecords {
    private final PodDirectories directories;
    /** The records on the disk, which never change. Each start looks through all of them. */
    private final Map<PodUid, PodRecord> records = new ConcurrentHashMap<>();

    PodRecords(PodDirectories directories) {
        this.directories = directories;
    }

    /** Reads the record that an earlier agent has written, and returns whether there is one. */
    boolean load(PodUid pod) throws IOException {
        directories.folders().record(pod).ifPresent(record -> records.put(pod, record));
        return records.containsKey(pod);
    }

    PodRecord open(PodRecord pod) throws IOException {
        PodRecord stored = directories.folders().open(pod);
        records.put(stored.uid(), stored);
        return stored;
    }

    Optional<ObservedPod> observe(PodUid pod) throws IOException {
        PodRecord record = records.get(pod);
        if (record == null) {
            return Optional.empty();
        }
        Map<String, ContainerHistory> containers = new TreeMap<>();
        for (var container : directories.attempts(pod).entrySet()) {
            List<AttemptDirectory> attempts = container.getValue();
            Optional<ContainerState.Exited> previous = attempts.size() > 1
                    && attempts.get(attempts.size() - 2).state() instanceof ContainerState.Exited exited
                            ? Optional.of(exited)
                            : Optional.empty();
            containers.put(container.getKey(), new ContainerHistory(attempts.getLast().state(), previous));
        }
        return Optional.of(new ObservedPod(record, containers));
    }

    Collection<ObservedPod> list() throws IOException {
        List<ObservedPod> pods = new ArrayList<>();
        for (PodUid uid : directories.folders().list()) {
            observe(uid).ifPresent(pods::add);
        }
        return pods;
    }

    Collection<ObservedPod> list(String namespace, String name) throws IOException {
        List<ObservedPod> pods = new ArrayList<>();
        for (PodRecord record : records.values()) {
            if (record.namespace().equals(namespace) && record.name().equals(name)) {
                observe(record.uid()).ifPresent(pods::add);
            }
        }
        return pods;
    }

    /** The pod's grace period; zero if the pod is gone. */
    Duration grace(PodUid pod) {
        PodRecord record = records.get(pod);
        return record == null ? Duration.ZERO : record.grace();
    }

    /** Deletes the record with all files of the pod. */
    void delete(PodUid pod) throws IOException {
        directories.folders().delete(pod);
        records.remove(pod);
    }
}
