package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.GuardRules;
import dev.highlander.resources.Workload;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.pipeline.render.Renderer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a process is to do once, apart from the controller's settings. A pod's fingerprint also covers {@code guard.default}, the cluster's name and
 * the guards' shared store, and a change of those must not run a completed process again. Thread-safe.
 */
public final class ProcessWork {
    private static final RenderIdentity NO_SETTINGS = new RenderIdentity("-", "-", "-");
    /** The store's URL in the annotation {@link Marks#GUARD}. */
    private static final Pattern STORE = Pattern
            .compile("^[0-9]+ms,(?!outage=|resources=|passive=)(.+?)(?=,outage=|,resources=|,passive=|$)");

    private final Workload declared;
    private final RenderIdentity identity;
    /** Computed when it is needed, as few processes ever complete. */
    private volatile @Nullable String digest;

    ProcessWork(Workload declared, RenderIdentity identity) {
        this.declared = declared;
        this.identity = identity;
    }

    static String digestOf(Workload workload) {
        return new ProcessWork(workload, NO_SETTINGS).digest();
    }

    /** The same under all settings. */
    public String digest() {
        String known = digest;
        if (known == null) {
            known = fingerprint(false, NO_SETTINGS);
            digest = known;
        }
        return known;
    }

    /**
     * Whether other settings give this spec that fingerprint. It is for a completion that is not recorded with its {@link #digest}, because it
     * happened while the controllers restarted, or under an earlier version. The pods show the settings of their time.
     */
    public boolean hadFingerprint(String fingerprint, List<HasMetadata> pods) {
        RenderIdentity withoutStore = new RenderIdentity(identity.controllerId(), identity.clusterName(),
                identity.tenant());
        return Stream.concat(Stream.of(identity, withoutStore), pods.stream().map(this::identityOf)).distinct()
                .flatMap(earlier -> Stream.of(false, true).map(byDefault -> fingerprint(byDefault, earlier)))
                .anyMatch(fingerprint::equals);
    }

    private RenderIdentity identityOf(HasMetadata pod) {
        MarkedObject marked = new MarkedObject(pod);
        Optional<String> store = STORE.matcher(marked.annotation(Marks.GUARD)).results().map(found -> found.group(1))
                .findFirst();
        return new RenderIdentity(identity.controllerId(), marked.label(Marks.CLUSTER_NAME), identity.tenant(), store);
    }

    private String fingerprint(boolean guardByDefault, RenderIdentity renderer) {
        return Renderer.desired(Workload.of(declared.key(), declared.origin(),
                GuardRules.resolve(declared.spec().orElseThrow(), guardByDefault)), renderer).getFirst().fingerprint();
    }
}
