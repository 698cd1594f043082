package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Normalizer;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The field manager: maintains {@code metadata.managedFields} and implements server-side apply.
 *
 * <p>An update takes sole ownership of the fields that it changes, and removed fields lose their managers. An apply
 * owns the fields that it specifies. Changing another manager's field is a conflict unless forced. A field dropped from
 * the configuration is removed unless another manager owns it.
 */
public final class FieldOwnership {
    /** The fields that never appear in managedFields. */
    private static final FieldSet SYSTEM_FIELDS = FieldSet.ofFields(List.of(List.of("apiVersion"), List.of("kind"),
            List.of("metadata"), List.of("metadata", "name"), List.of("metadata", "namespace"),
            List.of("metadata", "creationTimestamp"), List.of("metadata", "selfLink"), List.of("metadata", "uid"),
            List.of("metadata", "generation"), List.of("metadata", "managedFields"),
            List.of("metadata", "resourceVersion")));

    private static final String METADATA = "metadata";
    private static final String MANAGED_FIELDS = "managedFields";
    private static final int USUAL_OUTLINE = 128;

    private final Schema schema;
    private final FieldSet reset;

    /**
     * Creates a field manager for one kind and subresource.
     *
     * @param schema the kind's schema
     * @param reset the subtrees that this endpoint ignores: {@code status} for the main resource, {@code spec} for the
     *     status subresource
     */
    public FieldOwnership(Schema schema, FieldSet reset) {
        this.schema = schema;
        this.reset = reset;
    }

    /** The reset fields of a main resource that has a status subresource. */
    public static final FieldSet STATUS = FieldSet.ofFields(List.of(List.of("status")));

    /** Metadata and spec together. */
    public static final FieldSet METADATA_AND_SPEC = FieldSet.ofFields(List.of(List.of("metadata"), List.of("spec")));

    /** The reset fields of the status subresource. */
    public static final FieldSet SPEC = FieldSet.ofFields(List.of(List.of("spec")));

    /**
     * Updates managedFields in place for a create, update or patch.
     *
     * @param live the stored object, or null for a creation
     * @param updated the new object, with any managedFields that the client sent
     * @param owner the manager, with the operation {@link Owner.Operation#UPDATE}
     * @param time the current time in RFC 3339, in whole seconds
     */
    public void update(@Nullable ObjectNode live, ObjectNode updated, Owner owner, String time) {
        ObjectNode metadata = updated.withObject("/" + METADATA);
        JsonNode sent = metadata.remove(MANAGED_FIELDS);
        JsonNode known = live == null ? null : live.path(METADATA).get(MANAGED_FIELDS);
        if (live != null && isReset(sent) && owner.subresource().isEmpty()) {
            return;
        }
        if (!canTrack(updated) || (live != null && !canTrack(live))) {
            return;
        }
        JsonNode start = sent == null || sent.isEmpty() || !owner.subresource().isEmpty() ? known : sent;
        FieldComparison.Result changes = compare(live == null ? Normalizer.zero(schema) : live, updated).without(reset);
        boolean untouched = known != null && known.equals(start) && changes.isEmpty();
        if (untouched) {
            metadata.set(MANAGED_FIELDS, known);
            return;
        }
        ManagedFields managed = current(choose(start, known));
        if (live != null && managed.entries().isEmpty()) {
            // An update does not start tracking an untracked object: the result would be incomplete.
            return;
        }
        record(managed, changes, owner, time);
        managed.capUpdaters();
        write(metadata, managed);
    }

    /** As in Kubernetes, a custom resource that does not match its schema's types loses its managedFields. */
    boolean canTrack(ObjectNode object) {
        return TypeCheck.ofObject(object, schema).isEmpty();
    }

    /** Returns a new object's shape as a cache key. Objects with equal outlines have the same managed fields. */
    List<Object> outline(ObjectNode created) {
        List<Object> marks = new ArrayList<>(USUAL_OUTLINE);
        marks.add(schema);
        marks.add(reset);
        FieldComparison.outline(Normalizer.zero(schema), created, schema, marks);
        return marks;
    }

    private void record(ManagedFields managed, FieldComparison.Result changes, Owner owner, String time) {
        FieldSet taken = changes.added().union(changes.modified());
        if (!managed.entries().isEmpty()) {
            FieldSet lost = taken.union(changes.removed());
            managed.changeOthers(null, fields -> fields.difference(lost));
        }
        FieldSet owned = taken.recursiveDifference(reset).difference(SYSTEM_FIELDS);
        if (!owned.isEmpty()) {
            ManagedFields.Entry previous = managed.find(owner);
            managed.put(
                    new ManagedFields.Entry(owner, time, previous == null ? owned : owned.union(previous.fields())));
        }
    }

    /**
     * Updates managedFields in place for an update of the scale subresource.
     *
     * <p>As in Kubernetes, if the replica count had a manager and changes, the writer becomes its only manager, without
     * a timestamp. A count of zero has no manager, because a Scale omits it.
     *
     * @param live the stored object
     * @param updated the new object
     * @param replicas the field path of the replica count
     * @param writer the manager, with the subresource {@code scale}
     */
    public static void scale(ObjectNode live, ObjectNode updated, List<String> replicas, Owner writer) {
        JsonNode known = live.path(METADATA).get(MANAGED_FIELDS);
        ManagedFields managed = choose(known, known);
        FieldSet path = FieldSet.ofFields(List.of(replicas));
        if (managed.entries().stream().allMatch(entry -> entry.fields().intersection(path).isEmpty())) {
            return;
        }
        String pointer = "/" + String.join("/", replicas);
        int before = live.at(pointer).asInt();
        int after = updated.at(pointer).asInt();
        if (before != after || after == 0) {
            managed.changeOthers(null, fields -> fields.difference(path));
            if (after != 0) {
                ManagedFields.Entry previous = managed.find(writer);
                managed.put(
                        new ManagedFields.Entry(writer, "", previous == null ? path : path.union(previous.fields())));
            }
        }
        write(updated.withObject("/" + METADATA), managed);
    }

    /**
     * Updates managedFields in place for an apply to the scale subresource.
     *
     * @param live the stored object
     * @param updated the new object
     * @param replicas the field path of the replica count
     * @param owner the manager, with the subresource {@code scale}
     * @param force whether to override conflicts
     * @param time the current time in RFC 3339, in whole seconds
     * @throws StatusException 409 if the count changes and another manager owns it
     */
    public static void applyScale(ObjectNode live, ObjectNode updated, List<String> replicas, Owner owner,
            boolean force, String time) {
        JsonNode known = live.path(METADATA).get(MANAGED_FIELDS);
        ManagedFields managed = choose(known, known);
        FieldSet path = FieldSet.ofFields(List.of(replicas));
        String pointer = "/" + String.join("/", replicas);
        boolean changed = live.at(pointer).asInt() != updated.at(pointer).asInt();
        if (changed) {
            settle(managed, new FieldComparison.Result(FieldSet.EMPTY, path, FieldSet.EMPTY), owner, force,
                    FieldSet.EMPTY);
        }
        ManagedFields.Entry last = managed.find(owner);
        managed.put(new ManagedFields.Entry(owner, changed || last == null ? time : last.time(), path));
        write(updated.withObject("/" + METADATA), managed);
    }

    /** Whether two objects differ at most in their managedFields timestamps, which makes a write a no-op. */
    public static boolean differOnlyInTimes(ObjectNode one, ObjectNode other) {
        return withoutTimes(one).equals(withoutTimes(other));
    }

    private static ObjectNode withoutTimes(ObjectNode object) {
        ObjectNode shallow = withoutManagedFields(object);
        JsonNode owners = object.path(METADATA).get(MANAGED_FIELDS);
        if (owners != null) {
            ArrayNode timeless = object.arrayNode();
            for (JsonNode entry : owners) {
                ObjectNode copy = object.objectNode();
                copy.setAll((ObjectNode) entry);
                copy.remove("time");
                timeless.add(copy);
            }
            shallow.withObject("/" + METADATA).set(MANAGED_FIELDS, timeless);
        }
        return shallow;
    }

    /**
     * Performs a server-side apply.
     *
     * @param live the stored object, or null for a creation
     * @param configuration the applied configuration, decoded without defaults or zero values
     * @param owner the manager, with the operation {@link Owner.Operation#APPLY}
     * @param force whether to override conflicts
     * @param time the current time in RFC 3339, in whole seconds
     * @return the merged object with its managedFields, which still needs decoding and defaulting
     * @throws StatusException 409 with a cause for each conflicting field
     */
    public ObjectNode apply(@Nullable ObjectNode live, ObjectNode configuration, Owner owner, boolean force,
            String time) {
        ObjectNode before = withoutManagedFields(live == null ? Normalizer.zero(schema) : live);
        AppliedConfiguration.checkLive(before, schema);
        ObjectNode wanted = withoutManagedFields(configuration);
        JsonNode known = live == null ? null : live.path(METADATA).get(MANAGED_FIELDS);
        ManagedFields managed = current(choose(known, known));
        if (live != null && managed.entries().isEmpty()) {
            managed.put(new ManagedFields.Entry(
                    new Owner("before-first-apply", Owner.Operation.UPDATE, owner.apiVersion(), owner.subresource()),
                    "",
                    compare(Normalizer.zero(schema), before).added().recursiveDifference(reset)
                            .difference(SYSTEM_FIELDS)));
        }
        ManagedFields.Entry last = managed.find(owner);
        FieldSet wantedFields = ObjectFields.of(wanted, schema).recursiveDifference(reset);
        FieldSet claimed = wantedFields.difference(SYSTEM_FIELDS);
        ObjectNode merged = (ObjectNode) new AppliedMerge().merge(before, wanted, schema);
        ObjectNode pruned = merged;
        if (last != null) {
            // Include the system fields here. Otherwise pruning the last applied label would remove all of metadata.
            managed.put(new ManagedFields.Entry(owner, last.time(), wantedFields));
            pruned = new Pruning(schema).prune(merged, managed, last.fields());
        }
        managed.put(new ManagedFields.Entry(owner, last == null ? time : last.time(), claimed));
        LastApplied lastApplied = new LastApplied(owner, schema);
        settle(managed, FieldComparison.compare(before, pruned, schema).without(reset), owner, force,
                lastApplied.unchanged(before));
        boolean changed = !pruned.equals(before) || last == null || !last.fields().equals(claimed)
                || !last.owner().equals(owner);
        if (changed) {
            managed.put(new ManagedFields.Entry(owner, time, claimed));
        }
        write(pruned.withObject("/" + METADATA), managed);
        lastApplied.refresh(pruned, wanted);
        return pruned;
    }

    private static void settle(ManagedFields managed, FieldComparison.Result changes, Owner owner, boolean force,
            FieldSet free) {
        FieldSet taken = changes.added().union(changes.modified());
        if (!force) {
            FieldConflicts conflicts = FieldConflicts.find(managed, owner, taken.difference(free));
            if (!conflicts.isEmpty()) {
                throw conflicts.exception();
            }
        }
        FieldSet lost = taken.union(changes.removed());
        managed.changeOthers(owner, fields -> fields.difference(lost));
    }

    /** Adapts managedFields to a CRD schema that may have changed since they were recorded. */
    private ManagedFields current(ManagedFields managed) {
        if (schema.custom()) {
            managed.changeOthers(null, fields -> AtomicFields.collapse(fields, schema));
        }
        return managed;
    }

    private FieldComparison.Result compare(ObjectNode before, ObjectNode after) {
        return FieldComparison.compare(withoutManagedFields(before), after, schema);
    }

    private static ObjectNode withoutManagedFields(ObjectNode object) {
        if (!object.path(METADATA).has(MANAGED_FIELDS)) {
            return object;
        }
        ObjectNode shallow = object.objectNode();
        shallow.setAll(object);
        ObjectNode metadata = object.objectNode();
        metadata.setAll((ObjectNode) object.path(METADATA));
        metadata.remove(MANAGED_FIELDS);
        shallow.set(METADATA, metadata);
        return shallow;
    }

    /** Whether the client sent {@code [{}]}, which clears managedFields. */
    private static boolean isReset(@Nullable JsonNode sent) {
        return sent != null && sent.size() == 1 && sent.get(0).isObject() && sent.get(0).isEmpty();
    }

    /** Parses the client's managedFields, and falls back to the stored ones if they are malformed. */
    private static ManagedFields choose(@Nullable JsonNode preferred, @Nullable JsonNode known) {
        ManagedFields fields = preferred == null ? null : parse(preferred, preferred.equals(known));
        if (fields == null && known != null) {
            fields = parse(known, true);
        }
        return fields == null ? new ManagedFields(List.of()) : fields;
    }

    private static @Nullable ManagedFields parse(JsonNode list, boolean ours) {
        try {
            return ManagedFields.parse(list, ours);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static void write(ObjectNode metadata, ManagedFields managed) {
        if (managed.entries().isEmpty()) {
            metadata.remove(MANAGED_FIELDS);
        } else {
            metadata.set(MANAGED_FIELDS, managed.toJson());
        }
    }
}
