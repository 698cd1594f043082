package dev.highlander.console.access;

import java.util.function.BinaryOperator;

/** Where the consoles of a tenant record the sessions that have ended. */
public interface SignOutStore {
    /**
     * Reads the current text, and replaces it with the result of {@code change} by compare-and-swap, unless that is the
     * same. It may block, and throws if it cannot do either.
     *
     * @param change gets the store's id and the text, which is empty at first. The id has no dot, and changes if the text is lost
     */
    void update(BinaryOperator<String> change);
}
