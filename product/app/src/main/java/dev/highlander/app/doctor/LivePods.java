package dev.highlander.app.doctor;

import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Lists pods page by page. */
final class LivePods {
    private static final long PAGE_SIZE = 500;

    private LivePods() {}

    /** The pods that match a predicate and have not ended. */
    static List<Pod> matching(Listable<PodList> pods, Predicate<Pod> test) {
        List<Pod> found = new ArrayList<>();
        ListOptions options = new ListOptionsBuilder().withLimit(PAGE_SIZE).build();
        do {
            PodList page = pods.list(options);
            page.getItems().stream().filter(pod -> test.test(pod) && !new PodFacts(pod).ended()).forEach(found::add);
            options = new ListOptionsBuilder(options).withContinue(page.getMetadata().getContinue()).build();
        } while (options.getContinue() != null && !options.getContinue().isEmpty());
        return found;
    }
}
