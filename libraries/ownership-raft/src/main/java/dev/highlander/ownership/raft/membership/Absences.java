package dev.highlander.ownership.raft.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tracks how long each member has been missing from discovery results. Not thread-safe. */
public final class Absences {
    private final Map<String, Long> since = new HashMap<>();

    /**
     * Records a discovery result.
     *
     * @param named the discovered ids; null if discovery failed or its result is implausible, which resets all timers
     * @param members the ids of all members
     * @param nanos the current monotonic time
     */
    public void answered(@Nullable Set<String> named, Collection<String> members, long nanos) {
        if (named == null) {
            since.clear();
            return;
        }
        since.keySet().retainAll(members);
        for (String id : new TreeSet<>(members)) {
            if (named.contains(id)) {
                since.remove(id);
            } else {
                since.putIfAbsent(id, nanos);
            }
        }
    }

    /** Returns how long a member has been missing from discovery, or null if it is not missing. */
    public @Nullable Duration of(String id, long nanos) {
        Long begun = since.get(id);
        return begun == null ? null : Duration.ofNanos(nanos - begun);
    }
}
