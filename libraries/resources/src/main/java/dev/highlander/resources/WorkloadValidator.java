package dev.highlander.resources;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.resources.internal.RefusalRules;
import java.util.Optional;

/**
 * The checks that config file entries and custom resources share.
 *
 * @param source what the workload was read from, so that problems name its lines
 * @param path the field path of {@code source}
 */
record WorkloadValidator(Value source, String path, Problems problems) {
    /** Returns the workload with its defaults; empty if its name or its spec is invalid. It may have a {@link Refusal}. */
    Optional<Workload> validate(WorkloadKey key, Origin origin, WorkloadSpec spec) {
        boolean nameIsValid = checkName(key);
        WorkloadSpec effective = HostProgramRules.withDefaults(spec, source, origin);
        SpecRules rules = new SpecRules(source, path, problems);
        boolean specIsValid = rules.check(key.name(), effective);
        if (!nameIsValid || !specIsValid) {
            return Optional.empty();
        }
        Workload workload = Workload.of(key, origin, effective);
        // In a custom resource the API server has filled in the default.
        boolean limitIsWritten = origin instanceof Origin.ConfigFile && source.member("maxRestarts").isPresent();
        for (Refusal refusal : RefusalRules.of(effective, limitIsWritten)) {
            problems.add(refusal.toProblem(key.kind(), rules.at(refusal.field()), path));
            workload = refusal.applyTo(workload);
        }
        return Optional.of(workload);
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
