package dev.highlander.console;

import dev.highlander.console.access.SignOutStore;
import java.util.function.BinaryOperator;

/** A store that several consoles of a test share. */
public final class MemorySignOuts implements SignOutStore {
    public volatile boolean down;
    private String id = "first";
    private String text = "";

    @Override
    public synchronized void update(BinaryOperator<String> change) {
        if (down) {
            throw new IllegalStateException("the store is down");
        }
        text = change.apply(id, text);
    }

    public synchronized void loseData() {
        id = "second";
        text = "";
    }
}
