package dev.highlander.app;

import java.util.List;

/** Commands that another module adds to {@code highlander}. Implementations are found by {@link java.util.ServiceLoader}. */
public interface CommandGroup {
    /** The picocli command classes, in the order in which the help lists them. */
    List<Class<?>> commands();

    /** Called once in a process that was started for one of these commands, before the command runs. */
    default void prepareProcess() {}
}
