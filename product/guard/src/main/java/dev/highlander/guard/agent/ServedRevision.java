package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.lease.LeaseRecord;

/**
 * What last served under a Lease. It is stored as {@code REVISION,IMAGE}, and is empty for a workload without standbys.
 *
 * @param revision the digest of an injected template, the creation time of a process's pod, or empty for a declared service
 * @param image the main container's, because {@code kubectl set image} keeps the revision. A webhook may add different other containers to each pod
 */
record ServedRevision(String revision, String image) {
    private static final ServedRevision NONE = new ServedRevision("", "");

    /** What the Lease records when this pod serves. */
    static ServedRevision of(PodView pod) {
        if (pod.has(Variable.GUARD_LABELS_HOLDER)) {
            return new ServedRevision(pod.revision(), pod.mainImage());
        }
        return pod.has(Variable.GUARD_STANDBYS) ? new ServedRevision(pod.created().toString(), pod.mainImage()) : NONE;
    }

    static ServedRevision in(LeaseRecord lease) {
        String[] parts = lease.get(LeaseRecord.Field.SERVED_REVISION).split(",", 2);
        return parts.length == 2 ? new ServedRevision(parts[0], parts[1]) : NONE;
    }

    LeaseRecord writeTo(LeaseRecord lease) {
        return lease.with(LeaseRecord.Field.SERVED_REVISION, equals(NONE) ? "" : revision + "," + image);
    }

    /** Only for the pods of a process, whose creation times sort as text. */
    boolean isOlderThan(ServedRevision other) {
        return revision.compareTo(other.revision) < 0;
    }
}
