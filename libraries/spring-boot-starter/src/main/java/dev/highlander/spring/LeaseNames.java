package dev.highlander.spring;

import dev.highlander.ownership.LeaseName;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/**
 * Builds the names of an application's leases. Each name starts with the application's group, so that several
 * applications can share a store.
 */
record LeaseNames(String group) {
    static LeaseNames of(@Nullable String configured, Environment environment) {
        String group = configured != null ? configured : environment.getProperty("spring.application.name", "");
        if (group.isEmpty()) {
            throw new IllegalArgumentException(
                    "highlander.group: not set, expected a name that this application's replicas share"
                            + " and other applications do not; set it or spring.application.name");
        }
        try {
            LeaseName.of(group);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("highlander.group (by default spring.application.name): '" + group
                    + "', expected letters, digits or '. _ : / -', beginning with a letter or digit", e);
        }
        return new LeaseNames(group);
    }

    String leader() {
        return group + "/leader";
    }

    /** Taken and released to find out whether the store can be used. */
    LeaseName probe() {
        return LeaseName.of(group + "/probe");
    }

    String job(String name) {
        return group + "/jobs/" + name;
    }
}
