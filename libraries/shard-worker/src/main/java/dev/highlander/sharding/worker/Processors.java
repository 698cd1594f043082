package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** Makes the processor that a config names. */
public final class Processors {
    /** What holds for a worker whose config names no processor. */
    static final Processing NOTHING = new Processing(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty(), 16, 1, Duration.ofSeconds(30), 10);

    private Processors() {}

    /**
     * The processor; one that does nothing if none is named.
     *
     * @throws IllegalArgumentException the named class cannot be used
     */
    public static Processor of(Processing processing) {
        if (processing.exec().isPresent()) {
            return new ExecProcessor(processing.exec().get().command());
        }
        if (processing.http().isPresent()) {
            return new HttpProcessor(URI.create(processing.http().get().url()));
        }
        return processing.java().map(java -> java(java.type())).orElse(ignored -> {});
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
