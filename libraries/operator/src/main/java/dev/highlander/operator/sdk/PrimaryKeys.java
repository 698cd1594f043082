package dev.highlander.operator.sdk;

import dev.highlander.operator.Keys;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.config.informer.InformerConfiguration;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.source.filter.GenericFilter;
import io.javaoperatorsdk.operator.processing.event.source.filter.OnAddFilter;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The primary resources of a controller, from its own cache.
 *
 * @param filters the reconciler's own
 */
record PrimaryKeys<P extends HasMetadata>(Controller<P> controller, InformerConfiguration<P> filters,
        SdkApi sdk) implements Keys {
    @Override
    public Stream<P> all() {
        GenericFilter<? super P> generic = filters.getGenericFilter();
        return controller.getEventSourceManager().getControllerEventSource()
                .list(object -> generic == null || generic.accept(object));
    }

    @Override
    public void gained(Predicate<HasMetadata> gained) {
        all().filter(gained).forEach(this::offer);
    }

    /** Announces an object as the SDK does at its start: other events are dropped for resources that the controller has not yet worked on. */
    void offer(P object) {
        OnAddFilter<? super P> add = filters.getOnAddFilter();
        if (add == null || add.accept(object)) {
            controller.getEventProcessor().handleEvent(sdk.added(object));
        }
    }
}
