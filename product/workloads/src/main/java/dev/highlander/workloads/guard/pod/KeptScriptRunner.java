package dev.highlander.workloads.guard.pod;

import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;

/** Keeps the {@code run-script.sh} that an earlier controller wrote into a pod template, because a change of the template would replace its pods. */
public final class KeptScriptRunner {
    /** How every version of it begins. */
    private static final String BEGINNING = "hl_read() {";

    private KeptScriptRunner() {}

    /** Changes {@code wanted} in place, unless its pods are replaced anyway. */
    public static void keep(HasMetadata present, HasMetadata wanted) {
        if (KeptGuard.hasTemplate(present, new MarkedObject(wanted).annotation(Marks.TEMPLATE))) {
            Container main = main(wanted);
            main(present).getCommand().stream().filter(word -> word.startsWith(BEGINNING)).findFirst().ifPresent(
                    kept -> main.setCommand(
                            main.getCommand().stream().map(word -> word.startsWith(BEGINNING) ? kept : word).toList()));
        }
    }

    private static Container main(HasMetadata object) {
        return PodTemplates.main(PodTemplates.of(object).orElseThrow());
    }
}
