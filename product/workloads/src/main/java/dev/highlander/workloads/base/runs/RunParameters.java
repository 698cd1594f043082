package dev.highlander.workloads.base.runs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.internal.ParameterValues;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobTemplateSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cron job's {@code parameters} in its Job template and Jobs. Each is a variable of the main container. One
 * annotation has the defaults, and another the values that were set for a run.
 */
public final class RunParameters {
    private static final Logger log = LoggerFactory.getLogger(RunParameters.class);
    private static final String DEFAULTS = "highlander.plexobject.io/parameters";
    private static final String OVERRIDES = "highlander.plexobject.io/parameter-overrides";
    private static final JsonMapper JSON = new JsonMapper();

    private RunParameters() {}

    static void declare(JobTemplateSpec template, Map<String, String> defaults) {
        write(template.getMetadata(), DEFAULTS, template.getSpec().getTemplate(), defaults);
    }

    public static Map<String, String> defaults(CronJob cron) {
        return read(cron.getSpec().getJobTemplate().getMetadata(), DEFAULTS);
    }

    /** Why a run may not have these values; null if it may. */
    public static @Nullable String problem(CronJob cron, Map<String, String> overrides) {
        Map<String, String> values = defaults(cron);
        for (String name : overrides.keySet()) {
            if (!values.containsKey(name)) {
                return "it has no parameter `" + name + "`; " + (values.isEmpty()
                        ? "declare it under `parameters`"
                        : "expected one of " + String.join(", ", values.keySet()));
            }
        }
        values.putAll(overrides);
        return ParameterValues.problem(values);
    }

    /** Sets values in a Job that is yet to be created. */
    public static void override(Job job, Map<String, String> values) {
        write(job.getMetadata(), OVERRIDES, job.getSpec().getTemplate(), values);
    }

    public static Map<String, String> overrides(Job job) {
        return read(job.getMetadata(), OVERRIDES);
    }

    /** The values that a Job's program gets. */
    public static Map<String, String> values(Job job) {
        Map<String, String> values = read(job.getMetadata(), DEFAULTS);
        values.putAll(overrides(job));
        return values;
    }

    /** The variables come last, so that no other can include their values. Kubernetes turns {@code $$} into {@code $}. */
    private static void write(ObjectMeta metadata, String annotation, PodTemplateSpec pod, Map<String, String> values) {
        if (values.isEmpty()) {
            return;
        }
        Map<String, String> sorted = new TreeMap<>(values);
        metadata.getAnnotations().put(annotation, JSON.valueToTree(sorted).toString());
        Container main = PodTemplates.main(pod);
        List<EnvVar> variables = new ArrayList<>(main.getEnv());
        variables.removeIf(variable -> sorted.containsKey(variable.getName()));
        sorted.forEach((name, value) -> variables.add(new EnvVar(name, value.replace("$", "$$"), null)));
        main.setEnv(variables);
    }

    private static Map<String, String> read(@Nullable ObjectMeta metadata, String annotation) {
        Map<String, String> values = new TreeMap<>();
        if (metadata == null || metadata.getAnnotations() == null
                || !metadata.getAnnotations().containsKey(annotation)) {
            return values;
        }
        try {
            JSON.readTree(metadata.getAnnotations().get(annotation)).properties()
                    .forEach(field -> values.put(field.getKey(), field.getValue().asText()));
        } catch (JsonProcessingException e) {
            log.debug("ignoring an edited annotation annotation={}", annotation, e);
        }
        return values;
    }
}
