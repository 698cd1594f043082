package dev.highlander.operator.sdk;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.config.Version;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceEvent;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Uses reflection to hide the differences between versions of the Java Operator SDK. Version 5.3 renamed the methods of
 * {@link Metrics} and moved {@code ResourceAction}. The methods have defaults, so code that overrides the wrong ones
 * would link and never be called.
 */
final class SdkApi {
    /** The calls of {@link Metrics} by which a reconciliation is tied to a permit. */
    enum Hook {
        STARTED("reconciliationStarted", "reconciliationExecutionStarted"),
        EXECUTE("timeControllerExecution"),
        FAILED("reconciliationFailed", "failedReconciliation"),
        FINISHED("reconciliationFinished", "reconciliationExecutionFinished");

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> names;

        Hook(String... names) {
            this.names = List.of(names);
        }

        private boolean matches(Method method) {
            Class<?> first = this == EXECUTE ? Metrics.ControllerExecution.class : HasMetadata.class;
            return names.contains(method.getName()) && method.getParameterCount() > 0
                    && method.getParameterTypes()[0] == first;
        }
    }

    private final Map<Method, Hook> hooks;
    private final Constructor<ResourceEvent> event;
    private final Object added;

    private SdkApi(Map<Method, Hook> hooks, Constructor<ResourceEvent> event, Object added) {
        this.hooks = hooks;
        this.event = event;
        this.added = added;
    }

    /**
     * The SDK on the class path.
     *
     * @throws IllegalStateException if it is not compatible
     */
    static SdkApi find() {
        return of(Version.UNKNOWN.getSdkVersion(), Metrics.class);
    }

    /** The same for a version and its interface of metrics. */
    static SdkApi of(String version, Class<?> metrics) {
        if (!version.startsWith("5.")) {
            throw incompatible(version, "its major version is not 5");
        }
        Map<Method, Hook> hooks = new HashMap<>();
        for (Hook hook : Hook.values()) {
            // Of an old name that is kept beside a new one, it is unknown whether the SDK calls one or both.
            List<Method> found = Stream.of(metrics.getMethods()).filter(hook::matches).toList();
            if (found.size() != 1) {
                throw incompatible(version, "Metrics has " + found.size() + " methods named "
                        + String.join(" or ", hook.names) + ", not one");
            }
            hooks.put(found.get(0), hook);
        }
        try {
            Class<?> action = ResourceEvent.class.getMethod("getAction").getReturnType();
            return new SdkApi(Map.copyOf(hooks),
                    ResourceEvent.class.getConstructor(action, ResourceID.class, HasMetadata.class),
                    action.getField("ADDED").get(null));
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new IllegalStateException(incompatible(version, e.toString()).getMessage(), e);
        }
    }

    private static IllegalStateException incompatible(String version, String why) {
        return new IllegalStateException("ShardedOperator cannot work with Java Operator SDK " + version + ": " + why
                + "; use a version from 5.2 to 5.5, or a newer highlander-operator");
    }

    /** Which hook a method of {@link Metrics} is, if any. */
    Optional<Hook> hook(Method method) {
        return Optional.ofNullable(hooks.get(method));
    }

    /** The event of an object's creation. */
    Event added(HasMetadata object) {
        try {
            return event.newInstance(added, ResourceID.fromResource(object), object);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create an event for " + ResourceID.fromResource(object), e);
        }
    }
}
