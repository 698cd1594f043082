package dev.highlander.workloads.injected.manifest;

import dev.highlander.resources.document.NearestName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Chooses the objects to guard.
 *
 * <ol>
 * <li>Those that {@code --only} names; else those whose annotation enables the guard; else all that do not disable it.
 * <li>One that is not meant to run once is an error if it was asked for, and is otherwise left as it is, with a warning.
 * <li>One with many replicas that was not asked for is an error, as it may be a pool of servers or a quorum.
 * </ol>
 */
public final class Selection {
    private Selection() {}

    /**
     * The chosen objects, including those that are guarded already.
     *
     * @param mostReplicas of an object that nobody has asked for
     * @throws ManifestException if there are none
     */
    static List<ManifestObject> of(Manifest manifest, Set<String> only, int mostReplicas, Consumer<String> warnings) {
        List<ManifestObject> all = manifest.objects();
        List<ManifestObject> workloads = selectWorkloads(all);
        requireNames(manifest, only);
        List<ManifestObject> asked = workloads.stream().filter(object -> isAskedFor(object, only)).toList();
        boolean explicit = !only.isEmpty() || !asked.isEmpty();
        List<ManifestObject> enabled = explicit ? asked : workloads.stream().filter(Selection::isNotDisabled).toList();
        List<ManifestObject> chosen = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (ManifestObject object : enabled) {
            Optional<String> objection = whyNoSingleton(object, all);
            if (objection.isEmpty() && !explicit) {
                objection = whyOnlyIfAsked(object, all);
            }
            if (objection.isPresent() && !object.isGuarded()) {
                skipped.add(object + " is not guarded: " + objection.get());
            } else {
                chosen.add(object);
            }
        }
        if (!skipped.isEmpty() && (explicit || chosen.isEmpty())) {
            throw new ManifestException(String.join("\n", skipped));
        }
        if (!explicit) {
            requireFewReplicas(chosen, mostReplicas);
        }
        if (chosen.isEmpty() && (explicit || workloads.isEmpty())) {
            throw new ManifestException(manifest.source()
                    + " has no Deployment, StatefulSet or CronJob to guard; check the file, and --only");
        }
        skipped.forEach(warnings);
        return chosen;
    }

    private static List<ManifestObject> selectWorkloads(List<ManifestObject> all) {
        return all.stream().filter(object -> object.isWorkload() && !Standbys.isStandbyObject(object)).toList();
    }

    private static boolean isAskedFor(ManifestObject object, Set<String> only) {
        if (only.isEmpty()) {
            return new Annotations(object).enabled().orElse(false);
        }
        return only.stream().anyMatch(name -> isCalled(object, name));
    }

    private static boolean isNotDisabled(ManifestObject object) {
        return new Annotations(object).enabled().orElse(true);
    }

    private static void requireFewReplicas(List<ManifestObject> objects, int mostReplicas) {
        List<String> problems = new ArrayList<>();
        for (ManifestObject object : objects) {
            if (!object.isGuarded() && object.replicas() > mostReplicas
                    && new Annotations(object).standbys().isEmpty()) {
                problems.add(object + " has " + object.replicas() + " replicas, of which only one would run its"
                        + " program; name the objects that are singletons with --only, or annotate this one with "
                        + Annotations.PREFIX + "enabled: \"false\"");
            }
        }
        if (!problems.isEmpty()) {
            throw new ManifestException(String.join("\n", problems));
        }
    }

    /** Whether a name of {@code --only} means an object: {@code shop}, or as kubectl writes it, {@code deployment/shop}. */
    static boolean isCalled(ManifestObject object, String name) {
        String kinds = switch (object.kind()) {
            case "Deployment" -> "deploy|deployments?";
            case "StatefulSet" -> "sts|statefulsets?";
            case "CronJob" -> "cj|cronjobs?";
            default -> Pattern.quote(object.kind());
        };
        return name.matches("((?i:" + kinds + ")(\\.[a-z]+)?/)?" + Pattern.quote(object.name()));
    }

    /** Rejects a name that no workload has. A pipeline would not show a warning, and would deploy the misspelt object unchanged. */
    static void requireNames(Manifest manifest, Set<String> only) {
        List<ManifestObject> workloads = selectWorkloads(manifest.objects());
        List<String> names = workloads.stream().map(ManifestObject::name).toList();
        String known = names.isEmpty() ? "check the file" : "expected one of " + String.join(", ", names);
        List<String> problems = new ArrayList<>();
        for (String name : only.stream().sorted().toList()) {
            if (workloads.stream().noneMatch(object -> isCalled(object, name))) {
                String hint = NearestName.hint(name, names).orElse(known);
                problems.add("--only: " + manifest.source() + " has no Deployment, StatefulSet or CronJob `" + name
                        + "`; " + hint);
            }
        }
        if (!problems.isEmpty()) {
            throw new ManifestException(String.join("\n", problems));
        }
    }

    /** Why the guard would defeat the purpose of a workload, with the remedy. */
    public static Optional<String> whyNoSingleton(ManifestObject object, List<ManifestObject> all) {
        if (object.texts("/metadata/annotations").containsKey("helm.sh/hook")) {
            return Optional.of("it is a Helm hook, which is created before or after the agent's rights");
        }
        if (new Annotations(object).standbys().orElse(0) > 0 && hasVolumesOfItsOwn(object)) {
            return Optional.of(ownVolumes());
        }
        if (object.is(ManifestObject.CRON_JOB) && object.text("/spec/concurrencyPolicy").equals("Allow")) {
            return Optional.of("spec.concurrencyPolicy is `Allow`, but the guard lets one run at a time;"
                    + " set `Forbid` or `Replace`");
        }
        for (ManifestObject scaler : all) {
            if (scales(scaler, object) && !staysAtOne(scaler)) {
                return Optional.of(scaler
                        + " scales it, and would only add standbys; remove the autoscaler, or limit it to 1 replica");
            }
        }
        return Optional.empty();
    }

    /** Why an object that can be guarded may not be meant. */
    private static Optional<String> whyOnlyIfAsked(ManifestObject object, List<ManifestObject> all) {
        if (isPerOrdinal(object)) {
            return Optional.of("each ordinal has volumes of its own (spec.volumeClaimTemplates), so it may have a"
                    + " failover of its own; to guard each ordinal by itself, name it with --only");
        }
        for (ManifestObject scaler : all) {
            if (scales(scaler, object)) {
                return Optional.of(scaler + " scales it; to guard it all the same, name it with --only");
            }
        }
        return Optional.empty();
    }

    /** Whether the replicas of an object each get a lease, instead of becoming standbys. */
    static boolean isPerOrdinal(ManifestObject object) {
        return hasVolumesOfItsOwn(object) && object.replicas() > 1;
    }

    private static boolean staysAtOne(ManifestObject scaler) {
        return scaler.text(scaler.is("ScaledObject") ? "/spec/maxReplicaCount" : "/spec/maxReplicas").equals("1");
    }

    static boolean hasVolumesOfItsOwn(ManifestObject object) {
        return object.is(ManifestObject.STATEFUL_SET) && !object.tree().at("/spec/volumeClaimTemplates").isEmpty();
    }

    static String ownVolumes() {
        return "each ordinal has volumes of its own (spec.volumeClaimTemplates), so a standby would take over with"
                + " other data; use no standbys";
    }

    /** A HorizontalPodAutoscaler, or KEDA's ScaledObject, whose target is a Deployment by default. */
    private static boolean scales(ManifestObject scaler, ManifestObject object) {
        String kind = scaler.text("/spec/scaleTargetRef/kind");
        return (scaler.is("HorizontalPodAutoscaler") || scaler.is("ScaledObject")) && scaler.mayShareNamespace(object)
                && scaler.text("/spec/scaleTargetRef/name").equals(object.name())
                && object.is(kind.isEmpty() ? ManifestObject.DEPLOYMENT : kind);
    }
}
