package dev.highlander.workloads.base.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lists objects that no selector can tell from other people's, with no more memory than a page and the result. */
public final class PagedList {
    private static final long PAGE = 500;

    private PagedList() {}

    public static <T extends HasMetadata> List<T> filter(Listable<? extends KubernetesResourceList<T>> objects,
            Predicate<T> wanted) {
        List<T> kept = new ArrayList<>();
        forEach(objects, object -> {
            if (wanted.test(object)) {
                kept.add(object);
            }
        });
        return kept;
    }

    public static <T extends HasMetadata> void forEach(Listable<? extends KubernetesResourceList<T>> objects,
            Consumer<? super T> action) {
        String next = null;
        do {
            KubernetesResourceList<T> page = objects
                    .list(new ListOptionsBuilder().withLimit(PAGE).withContinue(next).build());
            page.getItems().forEach(action);
            next = page.getMetadata().getContinue();
        } while (next != null && !next.isEmpty());
    }
}
