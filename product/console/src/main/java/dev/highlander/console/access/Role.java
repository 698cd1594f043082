package dev.highlander.console.access;

import java.util.Locale;

/** What somebody may do; each may do all that those before it may. */
public enum Role {
    /** Look. */
    READ,
    /** Change something: who leads, what runs. */
    OPERATE;

    /** Whether this is enough for what needs another. */
    public boolean covers(Role needed) {
        return compareTo(needed) >= 0;
    }

    /** {@code read} or {@code operate}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
