package dev.highlander.operator.sdk;

import dev.highlander.operator.Keys;
import dev.highlander.operator.ShardAssignment;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceEventAware;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceDeleteEvent;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceEvent;
import io.javaoperatorsdk.operator.processing.event.source.filter.GenericFilter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks a controller's primary resources, and passes on events only for those assigned to this replica. It runs after
 * the SDK's own filters, so the controller's configuration needs no change.
 *
 * <p>It also remembers the resources of other replicas, to reconcile them when they move here. It is an event source
 * because event sources see every update, and an update that the filters drop can still change a sharding key.
 */
final class PrimaryKeys<P extends HasMetadata> extends AbstractEventSource<Void, P>
        implements
            Keys,
            ResourceEventAware<P> {
    private final Controller<P> controller;
    private final ShardAssignment assignment;
    private final SdkApi sdk;
    private final Set<ResourceID> accepted = ConcurrentHashMap.newKeySet();

    private PrimaryKeys(Controller<P> controller, ShardAssignment assignment, SdkApi sdk) {
        super(Void.class, "highlander-shards");
        this.controller = controller;
        this.assignment = assignment;
        this.sdk = sdk;
    }

    /** Confines a controller that has not started to this replica's objects. */
    static <P extends HasMetadata> void install(Controller<P> controller, ShardAssignment assignment, SdkApi sdk) {
        PrimaryKeys<P> keys = new PrimaryKeys<>(controller, assignment, sdk);
        controller.getEventSourceManager().registerEventSource(keys);
        controller.getEventSourceManager().getControllerEventSource().setEventHandler(keys::onAccepted);
        assignment.follow(keys);
    }

    private void onAccepted(Event event) {
        // A deletion always passes: it clears what the SDK remembers of an object that was this replica's once.
        if (event instanceof ResourceEvent change && !(event instanceof ResourceDeleteEvent)) {
            accepted.add(event.getRelatedCustomResourceID());
            if (!assignment.isMine(change.getResource().orElseThrow())) {
                return;
            }
        }
        getEventHandler().handleEvent(event);
    }

    @Override
    public void onResourceUpdated(P object, P before) {
        if (assignment.isMine(object) && !assignment.isMine(before) && isAccepted(object)) {
            offer(object);
        }
    }

    @Override
    public void onResourceDeleted(P object) {
        accepted.remove(ResourceID.fromResource(object));
    }

    @Override
    public Stream<P> all() {
        return controller.getEventSourceManager().getControllerEventSource().list(this::isAccepted);
    }

    @Override
    public void gained(Predicate<HasMetadata> gained) {
        all().filter(gained).forEach(this::offer);
    }

    private boolean isAccepted(P object) {
        GenericFilter<? super P> generic = controller.getConfiguration().getInformerConfig().getGenericFilter();
        return accepted.contains(ResourceID.fromResource(object)) && (generic == null || generic.accept(object));
    }

    /** Announces an object as the SDK does at its start: other events are dropped for resources that the controller has not yet worked on. */
    private void offer(P object) {
        getEventHandler().handleEvent(sdk.added(object));
    }

    @Override
    public Set<Void> getSecondaryResources(P primary) {
        return Set.of();
    }
}
