package dev.highlander.workloads.internal.guard.inject;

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
        List<ManifestObject> workloads = all.stream()
                .filter(object -> object.isWorkload() && !Standbys.isStandbyObject(object)).toList();
        requireNames(manifest, only);
        List<ManifestObject> asked = workloads.stream().filter(object -> only.isEmpty()
                ? new Annotations(object).enabled().orElse(false)
                : only.stream().anyMatch(name -> isCalled(object, name))).toList();
        boolean explicit = !only.isEmpty() || !asked.isEmpty();
        List<ManifestObject> enabled = explicit
                ? asked
                : workloads.stream().filter(object -> new Annotations(object).enabled().orElse(true)).toList();
        List<ManifestObject> chosen = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (ManifestObject object : enabled) {
            whyNoSingleton(object, all).or(() -> explicit ? Optional.empty() : whyOnlyIfAsked(object, all))
                    .filter(_ -> !object.isGuarded()).ifPresentOrElse(
                            why -> skipped.add(object + " is not guarded: " + why), () -> chosen.add(object));
        }
        if (!skipped.isEmpty() && (explicit || chosen.isEmpty())) {
            throw new ManifestException(String.join("\n", skipped));
        }
        List<String> unasked = chosen.stream()
                .filter(object -> !explicit && !object.isGuarded() && object.replicas() > mostReplicas
                        && new Annotations(object).standbys().isEmpty())
                .map(object -> object + " has " + object.replicas() + " replicas, of which only one would run its"
                        + " program; name the objects that are singletons with --only, or annotate this one with "
                        + Annotations.PREFIX + "enabled: \"false\"")
                .toList();
        if (!unasked.isEmpty()) {
            throw new ManifestException(String.join("\n", unasked));
        }
        if (chosen.isEmpty() && (explicit || workloads.isEmpty())) {
            throw new ManifestException(manifest.source()
                    + " has no Deployment, StatefulSet or CronJob to guard; check the file, and --only");
        }
        skipped.forEach(warnings);
        return chosen;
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
        List<ManifestObject> workloads = manifest.objects().stream()
                .filter(object -> object.isWorkload() && !Standbys.isStandbyObject(object)).toList();
        List<String> names = workloads.stream().map(ManifestObject::name).toList();
        String known = names.isEmpty() ? "check the file" : "expected one of " + String.join(", ", names);
        List<String> problems = only.stream()
                .filter(name -> workloads.stream().noneMatch(object -> isCalled(object, name))).sorted()
                .map(name -> "--only: " + manifest.source() + " has no Deployment, StatefulSet or CronJob `" + name
                        + "`; " + NearestName.hint(name, names).orElse(known))
                .toList();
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
        return all.stream().filter(other -> scales(other, object) && !staysAtOne(other)).findFirst()
                .map(scaler -> scaler
                        + " scales it, and would only add standbys; remove the autoscaler, or limit it to 1 replica");
    }

    /** Why an object that can be guarded may not be meant. */
    private static Optional<String> whyOnlyIfAsked(ManifestObject object, List<ManifestObject> all) {
        if (isPerOrdinal(object)) {
            return Optional
                    .of("each ordinal has volumes of its own (spec.volumeClaimTemplates), so it may have a failover"
                            + " of its own; to guard each ordinal by itself, name it with --only");
        }
        return all.stream().filter(other -> scales(other, object)).findFirst()
                .map(scaler -> scaler + " scales it; to guard it all the same, name it with --only");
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
