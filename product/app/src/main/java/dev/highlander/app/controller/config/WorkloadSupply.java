package dev.highlander.app.controller.config;

import dev.highlander.resources.config.LoadedConfig;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Decides which workloads a controller runs: those of its own files, or those that all servers share. Thread-safe. */
public interface WorkloadSupply {
    WorkloadSet current();

    /** False until the saved workloads have been read, and this server has had the chance to save its files. */
    default boolean isKnown() {
        return true;
    }

    /** Passes each later set to the controller. Called once, before that can lead. */
    void connect(Consumer<WorkloadSet> controller, Runnable stepDown);

    /** Stops following changes, as the controller stops. */
    default void disconnect() {}

    /** Throws a {@code UserError} if a reload must reject these files, although they are valid by themselves. */
    default void check(LoadedConfig files) {}

    /** Takes this controller's files after a reload. */
    void accept(LoadedConfig files);

    /** Brings the controller up to date before it reconciles. Returns false if it must give up its lease instead. */
    default boolean beginTerm() {
        return true;
    }

    default void endTerm() {}

    /** From memory, why the controller must not lead at present. */
    default Optional<String> whyNotLead() {
        return Optional.empty();
    }

    /** From memory, how the controller's files differ from what is in force. */
    default Optional<String> mismatch() {
        return Optional.empty();
    }

    /** From memory, what else someone who deploys should know. */
    default List<String> warnings() {
        return List.of();
    }

    /** Whether the other controllers have the same settings, and so create the same objects for a workload. */
    default boolean hasCommonSettings() {
        return true;
    }

    /** From memory, the names of the files that all servers share; empty if each leader runs its own. */
    default Optional<Set<String>> savedFiles() {
        return Optional.empty();
    }

    /**
     * Tries to bring accepted files into force, and returns why they are not yet. May wait for the API server.
     *
     * @param files their names; empty for all
     * @param force whether they replace what another server has saved
     * @param leaderHasSameFiles whether the leader's own files have the same workloads
     */
    default Optional<String> deploy(Set<String> files, boolean force, boolean leaderHasSameFiles) {
        return Optional.empty();
    }
}
