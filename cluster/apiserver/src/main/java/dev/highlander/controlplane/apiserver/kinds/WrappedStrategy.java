package dev.highlander.controlplane.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A base class for decorating a {@link Strategy}. Its methods delegate to the wrapped strategy. */
public abstract class WrappedStrategy implements Strategy {
    /** The wrapped strategy. */
    protected final Strategy inner;

    protected WrappedStrategy(Strategy inner) {
        this.inner = inner;
    }

    @Override
    public void prepareForCreate(ObjectNode created) {
        inner.prepareForCreate(created);
    }

    @Override
    public void prepareForUpdate(ObjectNode updated, ObjectNode old) {
        inner.prepareForUpdate(updated, old);
    }

    @Override
    public void prepareForStatusUpdate(ObjectNode updated, ObjectNode old) {
        inner.prepareForStatusUpdate(updated, old);
    }

    @Override
    public void validate(ObjectNode object, Problems problems) {
        inner.validate(object, problems);
    }

    @Override
    public void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        inner.validateUpdate(updated, old, problems);
    }

    @Override
    public void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        inner.validateStatusUpdate(updated, old, problems);
    }

    @Override
    public void validatePartUpdate(String subresource, ObjectNode updated, ObjectNode old, Problems problems) {
        inner.validatePartUpdate(subresource, updated, old, problems);
    }

    @Override
    public void validateByRules(ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        inner.validateByRules(object, old, problems);
    }

    @Override
    public List<String> warnings(ObjectNode object) {
        return inner.warnings(object);
    }

    @Override
    public @Nullable String deprecation() {
        return inner.deprecation();
    }

    @Override
    public boolean keepsStatusOnCreate() {
        return inner.keepsStatusOnCreate();
    }

    @Override
    public boolean allowsUnconditionalUpdate() {
        return inner.allowsUnconditionalUpdate();
    }

    @Override
    public boolean allowsCreateOnUpdate() {
        return inner.allowsCreateOnUpdate();
    }

    @Override
    public boolean hasGeneration() {
        return inner.hasGeneration();
    }

    @Override
    public boolean countsAnnotations() {
        return inner.countsAnnotations();
    }

    @Override
    public long graceSeconds(ObjectNode object, long requested) {
        return inner.graceSeconds(object, requested);
    }

    @Override
    public boolean staysWhenDeleted(ObjectNode object) {
        return inner.staysWhenDeleted(object);
    }

    @Override
    public boolean isHeld(ObjectNode object) {
        return inner.isHeld(object);
    }

    @Override
    public boolean answersWithDeleted() {
        return inner.answersWithDeleted();
    }

    @Override
    public Propagation defaultPropagation() {
        return inner.defaultPropagation();
    }
}
