package dev.highlander.resources;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import java.util.Optional;

/**
 * The checks that config file entries and custom resources share.
 *
 * @param source what the workload was read from, so that problems name its lines
 * @param path the field path of {@code source}
 */
record WorkloadValidator(Value source, String path, Problems problems) {
    /** Returns the workload with its defaults; empty if its name or its spec is invalid. */
    Optional<Workload> validate(WorkloadKey key, Origin origin, WorkloadSpec spec) {
        boolean nameIsValid = checkName(key);
        WorkloadSpec effective = HostProgramRules.withDefaults(spec, source, origin);
        boolean specIsValid = new SpecRules(source, path, problems).check(key.name(), effective);
        if (!nameIsValid || !specIsValid) {
            return Optional.empty();
        }
        return Optional.of(Workload.of(key, origin, effective));
    }

    boolean checkName(WorkloadKey key) {
        if (key.kind().acceptsName(key.name())) {
            return true;
        }
        Value.Member name = source instanceof Value.Mapping mapping ? mapping.members().get("name") : null;
        String expected = key.kind().expectedName();
        if (name == null) {
            problems.add(Problem.error(source.at(), "metadata.name", key.name(), expected));
        } else {
            problems.add(Problem.error(name.value().at(), path + ".name", key.name(), expected));
        }
        return false;
    }
}
