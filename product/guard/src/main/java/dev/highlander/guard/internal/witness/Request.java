package dev.highlander.guard.internal.witness;

/**
 * A question to one witness.
 *
 * @param lease the Lease's namespace and name
 * @param place with {@code id}, the witness as the Lease lists it
 * @param id in a {@code RELEASE}, the holder's proof
 * @param version of the Lease
 * @param sentAt by the sender's monotonic clock, so that a repeated request makes no new promise; in a {@code CHECK}, the Lease's epoch
 */
public record Request(Kind kind, String lease, String key, String place, String id, long version, long sentAt) {
    /** What is asked. */
    public enum Kind {
        /** Whether it could vouch; promises nothing. */
        PING,
        /** For the holder: to clear nobody for one lease. */
        VOUCH,
        /** For a taker: never to vouch for this version or an earlier one. */
        CLEAR,
        /** For a taker whose Lease may come from a snapshot: whether no holder of a later version or epoch is heard of. Its key is the Lease's uid. */
        CHECK,
        /** From a holder that cannot write its release: to write it instead. */
        RELEASE
    }

    @Override
    public String toString() {
        return kind + " " + lease + " version=" + version + " witness=" + place;
    }
}
