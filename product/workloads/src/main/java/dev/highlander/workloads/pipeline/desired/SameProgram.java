package dev.highlander.workloads.pipeline.desired;

import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares programs across kinds and copies. {@link PodTemplates#program} cannot, because its digest covers a copy's
 * number, and whether a host program is a run or a worker. In doubt two programs are the same, which only makes one wait.
 */
final class SameProgram {
    private SameProgram() {}

    /** Whether a stored pod or CronJob runs the program of a rendered object that has no safeguards and no guard. */
    static boolean runs(HasMetadata stored, HasMetadata plain) {
        Optional<PodTemplateSpec> pod = PodTemplates.of(stored);
        if (pod.isEmpty()) {
            return false;
        }
        Container present = PodTemplates.main(pod.get());
        Container wanted = PodTemplates.main(PodTemplates.of(plain).orElseThrow());
        // A guard adds variables and the image's digest. It and the script runner put their own words before the command.
        return String.valueOf(present.getImage()).startsWith(String.valueOf(wanted.getImage()))
                && words(present).contains(words(wanted)) && variables(present).containsAll(variables(wanted));
    }

    /** Without dollar signs, which are doubled in a stored script. */
    private static String words(Container container) {
        StringBuilder text = new StringBuilder("\0");
        container.getCommand().forEach(word -> text.append(word).append('\0'));
        container.getArgs().forEach(word -> text.append(word).append('\0'));
        return text.toString().replace("$", "");
    }

    private static List<String> variables(Container container) {
        List<String> variables = new ArrayList<>();
        for (EnvVar variable : container.getEnv()) {
            if (!variable.getName().startsWith("HIGHLANDER_") && variable.getValue() != null
                    && !variable.getValue().isEmpty()) {
                variables.add(variable.getName() + "=" + variable.getValue());
            }
        }
        return variables;
    }
}
