package dev.highlander.server.saved;

import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How a server's files compare with the saved workloads, and what to tell its operator. Pure.
 *
 * @param unreadable why this server cannot parse the set; empty if it can
 * @param differing the names of the files that differ from the saved ones
 * @param refusal why its files could not be saved; empty if nothing was refused
 */
record SaveStatus(SavedSet saved, String unreadable, LoadedConfig local, Set<String> differing, String refusal) {
    Optional<String> whyNotLead() {
        return unreadable.isEmpty()
                ? Optional.empty()
                : Optional.of("this server cannot read the saved workloads, so it does not lead: " + unreadable
                        + "; upgrade it, or replace them by its files with `highlander reload --force "
                        + fileName(WorkloadFile.MAIN) + "`");
    }

    /** Why one of these files, or of all if there is none, is not in force. */
    Optional<String> conflict(Set<String> files) {
        List<String> names = differing.stream().filter(name -> files.isEmpty() || files.contains(name))
                .map(this::fileName).toList();
        if (names.isEmpty() || !unreadable.isEmpty()) {
            return whyNotLead();
        }
        if (!refusal.isEmpty()) {
            return Optional.of("cannot save the workloads of " + String.join(", ", names) + ": " + refusal);
        }
        return Optional.of("this server differs from the saved workloads, which stay in force, in "
                + String.join(", ", names)
                + "; deploy the same files to all servers, or save this server's with `highlander reload --force "
                + String.join(" ", names) + "`");
    }

    Optional<String> warning() {
        if (!saved.exists() && !refusal.isEmpty()) {
            return Optional.of("the workloads are not saved, so each leader runs its own files: " + refusal);
        }
        if (saved.exists() && !saved.prune() && local.config().removesUnlisted()) {
            return Optional.of(
                    "no workload is removed until all servers run with the same files; `highlander servers` lists them");
        }
        return Optional.empty();
    }

    private String fileName(String name) {
        return name.equals(WorkloadFile.MAIN) ? String.valueOf(local.file().orElseThrow().getFileName()) : name;
    }
}
