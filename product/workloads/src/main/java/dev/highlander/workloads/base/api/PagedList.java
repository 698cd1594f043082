package dev.highlander.workloads.base.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Lists objects that no selector can tell from other people's, with no more memory than a page and the result. */
public final class PagedList {
    static final long PAGE = 500;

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
        readPages(token -> {
            KubernetesResourceList<T> page = objects.list(
                    new ListOptionsBuilder().withLimit(PAGE).withContinue(token.isEmpty() ? null : token).build());
            page.getItems().forEach(action);
            return Objects.requireNonNullElse(page.getMetadata().getContinue(), "");
        });
    }

    /** @param readPage gets a page's continue token, and returns the next page's; they are empty for the first and after the last */
    static void readPages(UnaryOperator<String> readPage) {
        String token = "";
        do {
            token = readPage.apply(token);
        } while (!token.isEmpty());
    }
}
