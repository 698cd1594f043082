package dev.highlander.ownership.raft.state;

import dev.highlander.ownership.LeaseRequest;
import java.util.List;
import java.util.Set;

/**
 * A command to a group's state machine. Commands go through the log, so every replica applies them in the same order.
 */
public sealed interface Command {
    /** The longest key of the map, in characters. */
    int LONGEST_KEY = 512;
    /** The longest value of the map, in characters. */
    int LONGEST_VALUE = 65_536;

    /**
     * A batch of lease requests. The reply is a {@link Reply.Leases}.
     *
     * @param steps the requests, in the order in which they are applied
     */
    record Leases(List<LeaseRequest> steps) implements Command {
        public Leases {
            steps = List.copyOf(steps);
        }
    }

    /**
     * Writes a map entry. The reply is a {@link Reply.Wrote}.
     *
     * @param key 1 to {@value #LONGEST_KEY} characters
     * @param value at most {@value #LONGEST_VALUE} characters
     * @param condition the precondition on the existing entry
     */
    record Put(String key, String value, Condition condition) implements Command {
        public Put {
            check(key);
            if (value.length() > LONGEST_VALUE) {
                throw new IllegalArgumentException("value of key '" + key + "': " + value.length()
                        + " characters, expected at most " + LONGEST_VALUE);
            }
        }
    }

    /**
     * Removes a map entry. The reply is a {@link Reply.Wrote}.
     *
     * @param key the entry's key
     * @param condition the precondition on the existing entry
     */
    record Remove(String key, Condition condition) implements Command {
        public Remove {
            check(key);
        }
    }

    /**
     * Announces the format versions that a member supports. The reply is a {@link Reply.Wrote}, which always reports
     * success.
     *
     * @param member the member's id
     * @param version the highest version of commands and snapshots that it supports, from 1 to 255; all lower ones are
     *     implied
     */
    record Announce(String member, int version) implements Command {
        public Announce {
            checkVersion(version);
        }
    }

    /**
     * Upgrades the group to a format version. The reply is a {@link Reply.Wrote}, which reports success if the version
     * is higher than the current one and all members have announced support for it.
     *
     * @param version the new version, from 1 to 255
     * @param members the ids of all members in the leader's configuration; other nodes' announcements are discarded
     */
    record Adopt(int version, Set<String> members) implements Command {
        public Adopt {
            checkVersion(version);
            members = Set.copyOf(members);
            if (members.isEmpty()) {
                throw new IllegalArgumentException("version " + version + ": no members, expected all of the group");
            }
        }
    }

    /**
     * The precondition of a write.
     *
     * @param revision the revision that the entry must have; 0 if it must not exist; negative for no precondition
     */
    record Condition(long revision) {
        /** No precondition. */
        public static final Condition NONE = new Condition(-1);
        /** The entry must not exist. */
        public static final Condition ABSENT = new Condition(0);

        /** Returns the condition that the entry still has this revision. */
        public static Condition unchangedSince(long revision) {
            return new Condition(revision);
        }

        boolean holds(long present) {
            return revision < 0 || revision == present;
        }
    }

    private static void check(String key) {
        if (key.isEmpty() || key.length() > LONGEST_KEY) {
            throw new IllegalArgumentException(
                    "key: " + key.length() + " characters, expected 1 to " + LONGEST_KEY);
        }
    }

    private static void checkVersion(int version) {
        if (version < CommandCodec.OLDEST || version > CommandCodec.LAST) {
            throw new IllegalArgumentException("version " + version + ": expected " + CommandCodec.OLDEST + " to "
                    + CommandCodec.LAST);
        }
    }
}
