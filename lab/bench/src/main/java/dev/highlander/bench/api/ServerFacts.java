package dev.highlander.bench.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A server's startup time and memory use.
 *
 * @param name its name in the report
 * @param startUp the time from launch to readiness; empty for an external server
 * @param residentBefore its RSS in bytes when it became ready; empty if unknown
 * @param residentAfter its RSS in bytes after all phases; empty if unknown
 */
public record ServerFacts(String name, Optional<Duration> startUp, OptionalLong residentBefore,
        OptionalLong residentAfter) {
    private static final Set<String> OURS = Set.of("ours", "up");
    private static final double START_UP_AIM = 1.5;
    private static final double RESIDENT_AIM = 500;

    /** The startup and memory targets, which apply only to Highlander's server. */
    public List<Aim> aims() {
        List<Aim> aims = new ArrayList<>();
        if (OURS.contains(name)) {
            startUp.ifPresent(
                    time -> aims.add(new Aim("start to /readyz", time.toNanos() / 1e9, START_UP_AIM, false, " s")));
            residentAfter.ifPresent(bytes -> aims
                    .add(new Aim("resident after the run", (double) bytes / (1 << 20), RESIDENT_AIM, false, " MiB")));
        }
        return aims;
    }
}
