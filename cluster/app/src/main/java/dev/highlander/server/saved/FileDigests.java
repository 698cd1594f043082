package dev.highlander.server.saved;

import dev.highlander.resources.internal.config.Digests;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The state of a set of files.
 *
 * @param byName the digest of each file's workloads; a file without any counts as absent
 * @param prune whether the set removes the workloads that it does not list
 */
record FileDigests(Map<String, String> byName, boolean prune) {
    static FileDigests of(List<WorkloadFile> files, boolean prune) {
        return new FileDigests(files.stream().filter(file -> !file.entries().isEmpty())
                .collect(Collectors.toMap(WorkloadFile::name, SavedFormat::digest)), prune);
    }

    /** The names of the files that differ, or that only one side has. */
    Set<String> differences(FileDigests other) {
        Set<String> names = new TreeSet<>(byName.keySet());
        names.addAll(other.byName.keySet());
        names.removeIf(name -> Objects.equals(byName.get(name), other.byName.get(name)));
        return names;
    }

    /** One digest of the whole state. */
    String summary() {
        return Digests.of(new TreeMap<>(byName) + " " + prune);
    }
}
