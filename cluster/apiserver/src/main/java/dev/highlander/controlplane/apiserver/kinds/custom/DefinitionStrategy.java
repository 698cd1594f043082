package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.kinds.WrappedStrategy;
import dev.highlander.controlplane.apiserver.schema.BuiltInSchemas;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The strategy for CRDs, which adds their validation and status handling to the common built-in strategy. */
public final class DefinitionStrategy extends WrappedStrategy {
    private static final String RESOURCE = "customresourcedefinitions";
    private static final String GROUP = "apiextensions.k8s.io";

    private final BuiltInSchemas schemas;

    private DefinitionStrategy(Strategy general, BuiltInSchemas schemas) {
        super(general);
        this.schemas = schemas;
    }

    /**
     * Installs this strategy in the CustomResourceDefinition kind.
     *
     * @param kinds the built-in kinds
     * @param schemas the built-in schemas, needed to validate default values
     * @return the same kinds, with that one replaced
     */
    public static List<Kind> installIn(List<Kind> kinds, BuiltInSchemas schemas) {
        return kinds.stream().map(kind -> {
            boolean definitions = kind.group().equals(GROUP) && kind.plural().equals(RESOURCE);
            return definitions ? with(kind, new DefinitionStrategy(kind.strategy(), schemas)) : kind;
        }).toList();
    }

    private static Kind with(Kind kind, Strategy strategy) {
        return new Kind(kind.groupVersion(), kind.names(), kind.scope(), kind.verbs(), kind.subresources(),
                kind.schema(),
                strategy, kind.printer(), kind.selectableFields(), kind.scale(), kind.nameRule(), kind.storage(),
                kind.custom());
    }

    @Override
    public void prepareForCreate(ObjectNode created) {
        inner.prepareForCreate(created);
        rememberStoredVersion(created);
    }

    @Override
    public void prepareForUpdate(ObjectNode updated, ObjectNode old) {
        inner.prepareForUpdate(updated, old);
        rememberStoredVersion(updated);
    }

    @Override
    public void prepareForStatusUpdate(ObjectNode updated, ObjectNode old) {
        inner.prepareForStatusUpdate(updated, old);
        if (updated.at("/status/storedVersions").isEmpty()) {
            rememberStoredVersion(updated);
        }
    }

    /** Adds the current storage version to {@code status.storedVersions}. */
    private static void rememberStoredVersion(ObjectNode definition) {
        ObjectNode status = definition.withObject("/status");
        ArrayNode stored = status.get("storedVersions") instanceof ArrayNode known
                ? known
                : status.putArray("storedVersions");
        for (JsonNode version : definition.path("spec").path("versions")) {
            String name = version.path("name").asText();
            boolean known = stored.valueStream().anyMatch(other -> other.asText().equals(name));
            if (version.path("storage").asBoolean() && !known) {
                stored.add(name);
            }
        }
    }

    @Override
    public void validate(ObjectNode object, Problems problems) {
        new CrdRules(object, schemas, problems).check();
        inner.validate(object, problems);
    }

    @Override
    public void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        if (CustomKinds.isEstablished(old)) {
            CrdRules.checkUnchanged(updated, old, problems);
        }
        inner.validateUpdate(updated, old, problems);
    }

    @Override
    public void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        new CrdRules(updated, schemas, problems).checkAcceptedNames();
        inner.validateStatusUpdate(updated, old, problems);
    }

    /** A schema that is stored already stays acceptable, whatever its rules cost. */
    @Override
    public void validateByRules(ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        new CrdRules(object, schemas, problems).checkExpressions(old);
    }

    @Override
    public boolean staysWhenDeleted(ObjectNode object) {
        DefinitionStatus.terminating(object);
        return true;
    }

    @Override
    public boolean answersWithDeleted() {
        return true;
    }

}
