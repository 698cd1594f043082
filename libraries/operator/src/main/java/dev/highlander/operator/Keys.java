package dev.highlander.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The objects that an operator knows, whoever owns them: mostly those of an informer. */
public interface Keys {
    /** All of them as they are known now. */
    Stream<? extends HasMetadata> all();

    /**
     * This replica owns these from now on: each is to be reconciled soon. Must not block. Called again if it fails.
     *
     * @param gained tells which
     */
    void gained(Predicate<HasMetadata> gained);
}
