package dev.highlander.resources.internal.config;

import dev.highlander.resources.Workload;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.Copies;
import java.util.Collection;
import java.util.List;

/**
 * The workloads of one file.
 *
 * @param name {@link #MAIN}, or the name of an included file; the same on every server
 * @param source its path, for messages
 */
public record WorkloadFile(String name, String source, List<Entry> entries) {
    /** The config file itself. No included file has this name, which lacks a suffix. */
    public static final String MAIN = "main";

    /** A workload, and its fields as they are written, with aliases expanded. The copies of a process have the same fields. */
    public record Entry(Workload workload, Value fields) {
        /** Whether it is a copy after the first, and so repeats an entry of the file. */
        public boolean isLaterCopy() {
            return fields.member("copies").isPresent()
                    && !workload.key().name().equals(Copies.name(Copies.entryOf(workload).orElseThrow(), 1));
        }
    }

    public boolean isIncluded() {
        return !name.equals(MAIN);
    }

    public List<Workload> workloads() {
        return entries.stream().map(Entry::workload).toList();
    }

    public static List<Workload> workloadsOf(Collection<WorkloadFile> files) {
        return files.stream().flatMap(file -> file.workloads().stream()).toList();
    }

    /** Leaves out the fields, which can hold secrets. */
    @Override
    public String toString() {
        return source;
    }
}
