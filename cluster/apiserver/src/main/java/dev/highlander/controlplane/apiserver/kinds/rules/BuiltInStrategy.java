package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Scope;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.kinds.WrappedStrategy;
import dev.highlander.controlplane.apiserver.schema.Problems;

/**
 * The common strategy of built-in kinds. It adds metadata validation and the flags from {@code kinds.json} to a kind's
 * own rules.
 */
final class BuiltInStrategy extends WrappedStrategy {
    private final Strategies.Row row;

    BuiltInStrategy(Strategies.Row row, Strategy rules) {
        super(rules);
        this.row = row;
    }

    @Override
    public boolean countsAnnotations() {
        return row.countsAnnotations();
    }

    @Override
    public void validate(ObjectNode object, Problems problems) {
        MetadataRules.validate(object, row.scope() == Scope.NAMESPACED, row.names(), problems);
        inner.validate(object, problems);
        settle(problems);
    }

    @Override
    public void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        problems.unsettle();
        MetadataRules.validateUpdate(updated, old, problems);
        inner.validateUpdate(updated, old, problems);
        settle(problems);
    }

    @Override
    public void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        // Such a write can change metadata, too.
        MetadataRules.validate(updated, row.scope() == Scope.NAMESPACED, row.names(), problems);
        MetadataRules.validateUpdate(updated, old, problems);
        inner.validateStatusUpdate(updated, old, problems);
        settle(problems);
    }

    @Override
    public void validatePartUpdate(String subresource, ObjectNode updated, ObjectNode old, Problems problems) {
        problems.unsettle();
        inner.validatePartUpdate(subresource, updated, old, problems);
        settle(problems);
    }

    @Override
    public boolean keepsStatusOnCreate() {
        return row.keepsStatusOnCreate();
    }

    @Override
    public boolean allowsUnconditionalUpdate() {
        return row.unconditionalUpdate();
    }

    @Override
    public boolean allowsCreateOnUpdate() {
        return row.createOnUpdate();
    }

    @Override
    public boolean hasGeneration() {
        return row.generation();
    }

    @Override
    public boolean answersWithDeleted() {
        return row.answersWithDeleted();
    }

    /** Suppresses the schema's implied errors if the kind has its own validation. Other kinds rely on them. */
    private void settle(Problems problems) {
        if (!inner.equals(PLAIN)) {
            problems.settle();
        }
    }
}
