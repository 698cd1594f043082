package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The results of attempts that a full or read-only disk has not taken yet. Thread-safe. */
final class UnsavedEndings {
    private final Map<Attempt, AttemptDirectory.Ending> endings = new ConcurrentHashMap<>();

    AttemptDirectory.@Nullable Ending get(Attempt attempt) {
        return endings.get(attempt);
    }

    void put(Attempt attempt, AttemptDirectory.Ending ending) {
        endings.put(attempt, ending);
    }

    void remove(Attempt attempt) {
        endings.remove(attempt);
    }
}
