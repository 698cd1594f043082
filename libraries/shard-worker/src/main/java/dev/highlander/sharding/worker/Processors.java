package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** Creates the processor that a ShardConfig specifies. */
public final class Processors {
    /** The settings for a config without a processor. */
    static final Processing NOTHING = new Processing(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty(), 16, 1, Duration.ofSeconds(30), 10);

    private static final Processor NO_OP = ignored -> {};

    private Processors() {}

    /**
     * Returns the configured processor, or a no-op if there is none.
     *
     * @throws IllegalArgumentException if the configured class cannot be instantiated
     */
    public static Processor of(Processing processing) {
        if (processing.exec().isPresent()) {
            return new ExecProcessor(processing.exec().get().command());
        }
        if (processing.http().isPresent()) {
            return new HttpProcessor(URI.create(processing.http().get().url()));
        }
        return processing.java().map(java -> java(java.type())).orElse(NO_OP);
    }

    /** Returns whether a processor runs none of the user's code in this JVM. */
    static boolean isBuiltIn(Processor processor) {
        return processor instanceof ExecProcessor || processor instanceof HttpProcessor || NO_OP.equals(processor);
    }

    private static Processor java(String type) {
        try {
            return Class.forName(type).asSubclass(Processor.class).getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException("processor.java.type is `" + type
                    + "`; expected a class on the worker's class path that implements " + Processor.class.getName()
                    + " and has a constructor without parameters", e);
        }
    }
}
