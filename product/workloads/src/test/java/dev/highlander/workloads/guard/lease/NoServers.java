package dev.highlander.workloads.guard.lease;

import dev.highlander.testkit.ManualTime;
import java.util.Map;
import java.util.Optional;

/** For the tests of pods that have an agent. */
public final class NoServers {
    private NoServers() {}

    /** Followers that fail the test if they are used. */
    public static ServerLeaseFollowers followers() {
        ManualTime time = new ManualTime();
        return new ServerLeaseFollowers(Map.of(), () -> true, new WatchedLeases(_ -> Optional.empty(), time), name -> {
            throw new AssertionError("followed " + name);
        }, (name, _) -> {
            throw new AssertionError("wrote " + name);
        }, time.clock());
    }
}
