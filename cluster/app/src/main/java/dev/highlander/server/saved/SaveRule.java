package dev.highlander.server.saved;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a server saves. Pure.
 *
 * <ol>
 * <li>If nothing is saved, the leader saves all its files. They prune nothing until all servers agree.
 * <li>Files that have changed on this server are saved together, if the previous state of each is the saved one.
 * <li>After a change or a start, all files are saved if every other server has reported the same since the last save.
 * <li>Forced files are saved in any case.
 * </ol>
 *
 * <p>So an edit on a current server counts, the same files on all servers win, and an outdated or joining server changes nothing.
 *
 * @param saved null if nothing is saved
 * @param local this server's files
 * @param previous its files at its last decision; null if it has made none
 * @param fresh whether it has started or its files have changed since then, or it {@link #awaitsReports} still
 * @param peers the other registered servers that have files
 */
record SaveRule(@Nullable FileDigests saved, FileDigests local, @Nullable FileDigests previous, boolean fresh,
        boolean leads,
        List<Peer> peers) {
    /** Another server's last report, with the {@link FileDigests#summary} of its files. */
    record Peer(String files, boolean sinceLastSave) {}

    /** The saved files to replace by this server's, or to drop if it lacks them, and whether the result prunes. */
    record Save(Set<String> files, boolean prune) {}

    Optional<Save> decide(Set<String> forced) {
        boolean agreed = allHaveSameFiles() && !awaitsReports();
        if (saved == null) {
            return leads || !forced.isEmpty()
                    ? Optional.of(new Save(local.byName().keySet(), agreed && local.prune()))
                    : Optional.empty();
        }
        Set<String> differing = local.differences(saved);
        if (agreed && (fresh || differing.isEmpty())) {
            return local.equals(saved) ? Optional.empty() : Optional.of(new Save(differing, local.prune()));
        }
        Set<String> files = new TreeSet<>(differing);
        files.retainAll(forced);
        if (previous != null) {
            Set<String> edited = local.differences(previous);
            edited.retainAll(differing);
            edited.removeAll(forced);
            if (Collections.disjoint(edited, previous.differences(saved))) {
                files.addAll(edited);
            }
        }
        return files.isEmpty() ? Optional.empty() : Optional.of(new Save(files, saved.prune() && local.prune()));
    }

    /** Whether all servers had these files, but one has yet to confirm that after the last save. */
    boolean awaitsReports() {
        return allHaveSameFiles() && !peers.stream().allMatch(Peer::sinceLastSave);
    }

    private boolean allHaveSameFiles() {
        return peers.stream().map(Peer::files).allMatch(local.summary()::equals);
    }
}
