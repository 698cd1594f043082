package dev.highlander.operator.sdk;

import dev.highlander.operator.Keys;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceAction;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceEvent;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The primary resources of a controller, from its own cache. */
record PrimaryKeys<P extends HasMetadata>(Controller<P> controller) implements Keys {
    @Override
    public Stream<P> all() {
        return controller.getEventSourceManager().getControllerEventSource().list(ignored -> true);
    }

    @Override
    public void gained(Predicate<HasMetadata> gained) {
        // As if each had just been created: other events are dropped for resources that the controller has not yet worked on.
        all().filter(gained).forEach(object -> controller.getEventProcessor().handleEvent(
                new ResourceEvent(ResourceAction.ADDED, ResourceID.fromResource(object), object)));
    }
}
