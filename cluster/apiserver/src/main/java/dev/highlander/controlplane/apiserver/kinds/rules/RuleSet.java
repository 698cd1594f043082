package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A {@link Strategy} composed of functions.
 *
 * @param create implements {@code prepareForCreate}
 * @param update implements {@code prepareForUpdate}, given the new and then the old object
 * @param rules implements {@code validate}
 * @param changes implements {@code validateUpdate}
 * @param hints implements {@code warnings}
 */
record RuleSet(Consumer<ObjectNode> create, BiConsumer<ObjectNode, ObjectNode> update, Rules rules, Changes changes,
        Function<ObjectNode, List<String>> hints) implements Strategy {
    /** No rules. */
    static final RuleSet NONE = new RuleSet(_ -> {}, (_, _) -> {}, (_, _) -> {}, (_, _, _) -> {}, _ -> List.of());

    /** Validates an object. */
    interface Rules {
        void check(ObjectNode object, Problems problems);
    }

    /** Validates an update against the old object. */
    interface Changes {
        void check(ObjectNode updated, ObjectNode old, Problems problems);
    }

    static RuleSet rules(Rules rules) {
        return new RuleSet(NONE.create, NONE.update, rules, NONE.changes, NONE.hints);
    }

    RuleSet onCreate(Consumer<ObjectNode> shape) {
        return new RuleSet(shape, update, rules, changes, hints);
    }

    RuleSet onUpdate(BiConsumer<ObjectNode, ObjectNode> shape) {
        return new RuleSet(create, shape, rules, changes, hints);
    }

    RuleSet changes(Changes check) {
        return new RuleSet(create, update, rules, check, hints);
    }

    RuleSet warnings(Function<ObjectNode, List<String>> words) {
        return new RuleSet(create, update, rules, changes, words);
    }

    @Override
    public void prepareForCreate(ObjectNode created) {
        create.accept(created);
    }

    @Override
    public void prepareForUpdate(ObjectNode updated, ObjectNode old) {
        update.accept(updated, old);
    }

    @Override
    public void validate(ObjectNode object, Problems problems) {
        rules.check(object, problems);
    }

    @Override
    public void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        changes.check(updated, old, problems);
    }

    @Override
    public void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        StatusRules.check(updated, old, problems);
    }

    @Override
    public List<String> warnings(ObjectNode object) {
        return hints.apply(object);
    }
}
