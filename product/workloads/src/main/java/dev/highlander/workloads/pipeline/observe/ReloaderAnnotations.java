package dev.highlander.workloads.pipeline.observe;

import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What Reloader's annotations ask of a workload. Reloader itself follows them only on Deployments and StatefulSets. Pure.
 *
 * @param auto whether every ConfigMap that the pod uses is followed
 * @param names further ConfigMaps to follow
 * @param warnings what is asked and not done
 */
record ReloaderAnnotations(boolean auto, List<String> names, List<String> warnings) {
    /** On a ConfigMap. */
    static final String IGNORE = "reloader.stakater.com/ignore";

    private static final String DOMAIN = "reloader.stakater.com/";
    private static final String RELOAD = "configmap.reloader.stakater.com/reload";
    private static final String AUTO = "reloader.stakater.com/auto";
    private static final Set<String> AUTO_CONFIG_MAPS = Set.of(AUTO, "configmap.reloader.stakater.com/auto");
    private static final Pattern NAME = Pattern
            .compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");
    private static final int LONGEST_NAME = 253;
    private static final String NO_SECRETS = "a changed Secret restarts nothing, because the controller reads none";

    /** Of a valid workload. The custom resource's annotations win over the short field, and that over the pod template. */
    static ReloaderAnnotations of(Snapshot snapshot, BooleanSupplier usesSecrets) {
        Map<String, String> ofResource = annotations(snapshot.owner().map(HasMetadata::getMetadata));
        if (snapshot.key().kind() != WorkloadKind.PROCESS) {
            String remedy = snapshot.key().kind() == WorkloadKind.CRON_JOB
                    ? "each run reads its ConfigMaps when it starts"
                    : "set restartOnChange, or move it to `annotations` for Reloader itself";
            return new ReloaderAnnotations(false, List.of(), ofResource.keySet().stream()
                    .filter(name -> name.contains(DOMAIN)).sorted()
                    .map(name -> name + " has no effect on this custom resource; " + remedy).toList());
        }
        PodTemplate template = snapshot.rendering().orElseThrow().spec().template();
        Map<String, String> all = new TreeMap<>(annotations(template.template().map(PodTemplateSpec::getMetadata)));
        all.putAll(template.annotations());
        all.putAll(ofResource);
        return ofProcess(all, usesSecrets);
    }

    static ReloaderAnnotations ofProcess(Map<String, String> annotations, BooleanSupplier usesSecrets) {
        List<String> names = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        annotations.forEach((name, value) -> {
            if (name.equals(RELOAD)) {
                Stream.of(value.split(",", -1)).map(String::strip).filter(entry -> !entry.isEmpty()).forEach(entry -> {
                    if (entry.length() <= LONGEST_NAME && NAME.matcher(entry).matches()) {
                        names.add(entry);
                    } else {
                        warnings.add(name + " has `" + entry + "`, which is no name of a ConfigMap; patterns are not"
                                + " supported, so list the names, or set restartOnChange");
                    }
                });
            } else if (name.contains(DOMAIN)) {
                problem(name, value, usesSecrets).ifPresent(problem -> warnings.add(name + " " + problem));
            }
        });
        return new ReloaderAnnotations(AUTO_CONFIG_MAPS.stream().map(annotations::get).anyMatch("true"::equals), names,
                warnings);
    }

    private static Optional<String> problem(String name, String value, BooleanSupplier usesSecrets) {
        if (name.startsWith("secret")) {
            return Optional.of("is not supported: " + NO_SECRETS);
        }
        if (!AUTO_CONFIG_MAPS.contains(name)) {
            return Optional.of("is not supported, and is ignored; use " + AUTO + " or " + RELOAD);
        }
        return switch (value) {
            case "true" -> Optional.of("covers only ConfigMaps: " + NO_SECRETS)
                    .filter(_ -> name.equals(AUTO) && usesSecrets.getAsBoolean());
            case "false" -> Optional.empty();
            default -> Optional.of("is `" + value + "`, and is ignored; expected `true` or `false`");
        };
    }

    private static Map<String, String> annotations(Optional<ObjectMeta> metadata) {
        return metadata.map(ObjectMeta::getAnnotations).orElse(Map.of());
    }
}
