package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.expressions.ValidationRules;
import dev.highlander.controlplane.apiserver.kinds.NameRule;
import dev.highlander.controlplane.apiserver.kinds.ScalePaths;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.kinds.rules.MetadataRules;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Validator;
import org.jspecify.annotations.Nullable;

/**
 * The strategy of all custom resources: metadata validation, scale validation, CEL rules and a generation.
 *
 * @param namespaced whether the resource is namespaced
 * @param rules the CRD's CEL validation rules
 * @param scale the paths of the scale subresource, or null
 * @param deprecation the warning for a deprecated version, or null
 */
record CustomStrategy(boolean namespaced, ValidationRules rules, @Nullable ScalePaths scale,
        @Nullable String deprecation)
        implements
            Strategy {
    @Override
    public void validate(ObjectNode object, Problems problems) {
        MetadataRules.validate(Tree.view(object, "metadata"), FieldPath.of("metadata"), namespaced,
                NameRule.DNS_SUBDOMAIN, problems);
        if (scale != null) {
            ScaleRules.validateSpec(object, scale, problems);
            ScaleRules.validateStatus(object, scale, problems);
        }
    }

    @Override
    public void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        MetadataRules.validateUpdate(updated, old, problems);
    }

    @Override
    public void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        MetadataRules.validateUpdate(updated, old, problems);
        if (scale != null) {
            ScaleRules.validateStatus(updated, scale, problems);
        }
    }

    @Override
    public void validateByRules(ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        if (!Validator.blocksRules(problems)) {
            rules.validate(object, old, problems);
        }
    }

    @Override
    public boolean allowsUnconditionalUpdate() {
        return false;
    }

    @Override
    public boolean hasGeneration() {
        return true;
    }
}
