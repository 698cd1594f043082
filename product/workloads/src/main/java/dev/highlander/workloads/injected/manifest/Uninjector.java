package dev.highlander.workloads.injected.manifest;

import dev.highlander.workloads.guard.pod.InjectedMarks;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Writes the manifest that replaces a guarded one: no guard, one replica, and a strategy that stops the guarded pods first. Its input is what
 * {@code inject} printed, or what it was given.
 */
public final class Uninjector {
    private Uninjector() {}

    /** Changes the guarded objects of a manifest; if it has none, those that {@code inject} would guard. */
    public static void uninject(Manifest manifest, Set<String> only, Consumer<String> warnings) {
        List<ManifestObject> all = manifest.objects();
        List<ManifestObject> guarded = all.stream()
                .filter(object -> object.isWorkload() && object.isGuarded() && !Standbys.isStandbyObject(object))
                .toList();
        List<ManifestObject> chosen = guarded.isEmpty()
                ? Selection.of(manifest, only, 1, warnings)
                : guarded.stream().filter(
                        object -> only.isEmpty() || only.stream().anyMatch(name -> Selection.isCalled(object, name)))
                        .toList();
        if (!guarded.isEmpty()) {
            Selection.requireNames(manifest, only);
            only.stream().filter(name -> chosen.stream().noneMatch(object -> Selection.isCalled(object, name))).sorted()
                    .forEach(name -> warnings.accept("--only: " + manifest.source() + " has no guarded " + name));
            chosen.forEach(object -> restore(object, manifest, all, warnings));
        }
        chosen.stream().filter(object -> !object.is(ManifestObject.CRON_JOB) && !Selection.isPerOrdinal(object))
                .forEach(object -> runOnce(object, warnings));
    }

    private static void restore(ManifestObject object, Manifest manifest, List<ManifestObject> all,
            Consumer<String> warnings) {
        Original.restore(object);
        HolderServices.selectAll(object, all);
        PrePulls.remove(manifest, object, warnings);
        all.stream().filter(right -> right.namespace().equals(object.namespace())
                && right.texts("/metadata/labels").containsKey(InjectedMarks.INJECTED) && object.guardName()
                        .equals(right.texts("/metadata/annotations").getOrDefault(Injector.RIGHTS_OF, right.name())))
                .forEach(manifest::remove);
        // `kubectl apply` deletes nothing, and no unguarded pod is scheduled while a standby exists.
        all.stream().filter(other -> Standbys.belongsTo(other, object)).forEach(standbys -> {
            manifest.replace(standbys, List.of(Standbys.of(object, 0, all)));
            warnings.accept(standbys + " is scaled to 0; delete it once this is applied");
        });
    }

    private static void runOnce(ManifestObject object, Consumer<String> warnings) {
        if (object.replicas() > 1) {
            warnings.accept(object + ": replicas is now 1 instead of " + object.replicas()
                    + ", because every unguarded pod runs the program");
        }
        // Written out, because the live object may have been scaled up.
        object.mapping("/spec").put("replicas", Math.min(1, object.replicas()));
        // A pod that is created earlier waits for the scheduler's next retry, which can take five minutes.
        if (object.is(ManifestObject.DEPLOYMENT) && !object.text("/spec/strategy/type").equals("Recreate")) {
            object.mapping("/spec").putObject("strategy").put("type", "Recreate");
            warnings.accept(object + ": its strategy is now Recreate, so that the guarded pods stop first;"
                    + " your own strategy can return with the next update");
        }
    }
}
