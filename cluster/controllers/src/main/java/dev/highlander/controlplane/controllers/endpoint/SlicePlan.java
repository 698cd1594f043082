package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes to a Service's EndpointSlices, with few writes. Pure.
 *
 * <p>All endpoints of a slice have the same ports, and an endpoint never moves between slices. New endpoints go first
 * into slices that are updated anyway, then into the fullest one with room for all of them, then into new slices. A
 * delete and a create are merged into one update.
 *
 * @param created the slices to create
 * @param updated the slices to update, with their existing names and resourceVersions
 * @param deleted the slices to delete
 */
record SlicePlan(List<EndpointSlice> created, List<EndpointSlice> updated, List<EndpointSlice> deleted) {
    /** How many endpoints a slice holds at most, as in Kubernetes. */
    static final int MOST_ENDPOINTS = 100;

    /**
     * Computes the plan.
     *
     * @param wanted the desired endpoints, grouped by address type and ports
     * @param found the existing slices
     * @param template the metadata template, without a name
     * @param changed the last-change-trigger-time for written slices, or null
     * @param placeholder whether to keep an empty slice if there are no endpoints
     */
    static SlicePlan of(Map<SliceShape, List<Endpoint>> wanted, List<EndpointSlice> found, ObjectMeta template,
            @Nullable String changed, boolean placeholder) {
        Draft draft = new Draft(template, changed);
        Map<SliceShape, List<EndpointSlice>> byShape = new LinkedHashMap<>();
        for (EndpointSlice slice : found) {
            if (isOurs(slice, template) && wanted.containsKey(SliceShape.of(slice))) {
                byShape.computeIfAbsent(SliceShape.of(slice), _ -> new ArrayList<>()).add(slice);
            } else {
                draft.deleted.add(slice);
            }
        }
        wanted.forEach((shape, endpoints) -> draft.arrange(shape, endpoints, byShape.getOrDefault(shape, List.of())));
        if (placeholder && draft.kept == 0 && draft.created.isEmpty()) {
            draft.created.add(draft.slice(new SliceShape(SliceShape.IPV4, List.of()), List.of()));
        }
        return draft.finish();
    }

    /** Whether a slice has the current owner and is not being deleted. */
    private static boolean isOurs(EndpointSlice slice, ObjectMeta template) {
        return slice.getMetadata().getDeletionTimestamp() == null
                && template.getOwnerReferences().equals(slice.getMetadata().getOwnerReferences());
    }

    private static List<Endpoint> endpoints(EndpointSlice slice) {
        return requireNonNullElse(slice.getEndpoints(), List.of());
    }

    /** Returns a key that identifies an endpoint across changes of its conditions. */
    private static String identity(Endpoint endpoint) {
        return endpoint.getAddresses() + (endpoint.getTargetRef() == null ? "" : endpoint.getTargetRef().getUid());
    }

    /** A plan under construction. */
    private static final class Draft {
        private static final Comparator<Filling> FULLEST_FIRST = Comparator
                .comparingInt((Filling filling) -> filling.endpoints().size()).reversed();

        private final ObjectMeta template;
        private final @Nullable String changed;
        private final List<EndpointSlice> created = new ArrayList<>();
        private final List<EndpointSlice> updated = new ArrayList<>();
        private final List<EndpointSlice> deleted = new ArrayList<>();
        /** The number of existing slices that keep endpoints. */
        private int kept;

        /** A slice and the endpoints that it will hold. */
        private record Filling(EndpointSlice slice, List<Endpoint> endpoints, boolean written) {}

        Draft(ObjectMeta template, @Nullable String changed) {
            this.template = template;
            this.changed = changed;
        }

        void arrange(SliceShape shape, List<Endpoint> wanted, List<EndpointSlice> found) {
            Map<String, Endpoint> missing = new LinkedHashMap<>();
            wanted.forEach(endpoint -> missing.put(identity(endpoint), endpoint));
            List<Filling> fillings = new ArrayList<>();
            for (EndpointSlice slice : found) {
                List<Endpoint> staying = new ArrayList<>();
                for (Endpoint endpoint : endpoints(slice)) {
                    Endpoint now = missing.remove(identity(endpoint));
                    if (now != null) {
                        staying.add(now);
                    }
                }
                if (staying.isEmpty()) {
                    deleted.add(slice);
                } else {
                    fillings.add(new Filling(slice, staying, !staying.equals(endpoints(slice)) || !isLabelled(slice)));
                }
            }
            List<Endpoint> left = new ArrayList<>(missing.values());
            fillings.stream().filter(Filling::written).sorted(FULLEST_FIRST).forEach(filling -> move(left, filling));
            fillings.stream().filter(filling -> !filling.written() && !left.isEmpty()
                    && filling.endpoints().size() + left.size() <= MOST_ENDPOINTS).min(FULLEST_FIRST)
                    .ifPresent(filling -> move(left, filling));
            for (int from = 0; from < left.size(); from += MOST_ENDPOINTS) {
                created.add(slice(shape, left.subList(from, Math.min(left.size(), from + MOST_ENDPOINTS))));
            }
            kept += fillings.size();
            fillings.stream().filter(filling -> filling.written()
                    || filling.endpoints().size() != endpoints(filling.slice()).size())
                    .forEach(filling -> updated.add(rewritten(filling.slice(), shape.ports(), filling.endpoints())));
        }

        private static void move(List<Endpoint> left, Filling filling) {
            int room = Math.min(left.size(), MOST_ENDPOINTS - filling.endpoints().size());
            List<Endpoint> moving = left.subList(0, Math.max(0, room));
            filling.endpoints().addAll(moving);
            moving.clear();
        }

        private boolean isLabelled(EndpointSlice slice) {
            return Objects.equals(template.getLabels(), slice.getMetadata().getLabels())
                    && requireNonNullElse(slice.getMetadata().getAnnotations(), Map.<String, String>of()).entrySet()
                            .containsAll(
                                    requireNonNullElse(template.getAnnotations(), Map.<String, String>of()).entrySet());
        }

        EndpointSlice slice(SliceShape shape, List<Endpoint> endpoints) {
            return new EndpointSliceBuilder()
                    .withMetadata(new ObjectMetaBuilder(template).withAnnotations(annotations(template))
                            .build())
                    .withAddressType(shape.addressType()).withEndpoints(List.copyOf(endpoints)).withPorts(shape.ports())
                    .build();
        }

        private EndpointSlice rewritten(EndpointSlice slice, List<EndpointPort> ports, List<Endpoint> endpoints) {
            return new EndpointSliceBuilder(slice).editMetadata().withLabels(template.getLabels())
                    .withAnnotations(annotations(slice.getMetadata())).endMetadata().withEndpoints(endpoints)
                    .withPorts(ports).build();
        }

        private Map<String, String> annotations(ObjectMeta given) {
            Map<String, String> annotations = new HashMap<>(
                    requireNonNullElse(given.getAnnotations(), Map.<String, String>of()));
            annotations.putAll(requireNonNullElse(template.getAnnotations(), Map.<String, String>of()));
            annotations.remove(TriggerTimeTracker.ANNOTATION);
            if (changed != null) {
                annotations.put(TriggerTimeTracker.ANNOTATION, changed);
            }
            return annotations;
        }

        /** Completes the plan, reusing slices that would be deleted for those that would be created. */
        SlicePlan finish() {
            List<EndpointSlice> gone = new ArrayList<>();
            for (EndpointSlice slice : deleted) {
                EndpointSlice next = created.isEmpty() || !isOurs(slice, template) ? null : created.getLast();
                // A slice's addressType is immutable.
                if (next == null || !next.getAddressType().equals(slice.getAddressType())) {
                    gone.add(slice);
                } else {
                    created.removeLast();
                    // Skip the write if an empty placeholder would replace an identical one.
                    if (!(next.getEndpoints().isEmpty() && endpoints(slice).isEmpty()
                            && SliceShape.of(slice).ports().isEmpty()
                            && isLabelled(slice))) {
                        updated.add(rewritten(slice, next.getPorts(), next.getEndpoints()));
                    }
                }
            }
            return new SlicePlan(created, updated, gone);
        }
    }
}
