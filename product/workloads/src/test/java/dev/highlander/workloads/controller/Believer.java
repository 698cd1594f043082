package dev.highlander.workloads.controller;

import dev.highlander.ownership.Ownership;
import dev.highlander.workloads.base.api.Authority;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An owner who always believes: what protects then is the target alone. */
record Believer(long epoch) implements Authority {
    @Override
    public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
        return action.run();
    }
}
