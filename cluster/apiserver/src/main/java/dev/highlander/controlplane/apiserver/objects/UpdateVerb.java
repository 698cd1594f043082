package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.fields.FieldOwnership;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Implements updates as an optimistic read-modify-write loop that retries on conflicts. An update that changes nothing
 * is not written.
 */
final class UpdateVerb {
    static final String MODIFIED = "the object has been modified; please apply your changes to the latest version and try again";

    /** The retry limit. Reaching it means that the object changes faster than it can be read. */
    private static final int TRIES = 100;

    private final Commits commits;
    private final WritePipeline rules;
    private final CreateVerb creation;

    UpdateVerb(Commits commits, WritePipeline rules, CreateVerb creation) {
        this.commits = commits;
        this.rules = rules;
        this.creation = creation;
    }

    /** Computes the desired object. Called again on every retry. */
    @FunctionalInterface
    interface UpdateFunction {
        /**
         * Returns the desired object.
         *
         * @param old the stored object, which must not be modified; null if there is none
         * @return a new tree
         */
        ObjectNode desired(@Nullable ObjectNode old);
    }

    /**
     * Updates an object.
     *
     * @param createIfMissing whether to create it if it does not exist
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 404 if it does not exist, 409 for a stale
     *     resourceVersion, 422 if the desired object is invalid, or an admission error
     */
    Result update(WriteRequest request, boolean createIfMissing, UpdateFunction function) {
        Kind kind = request.kind();
        Key key = Reading.key(kind, request.namespace(), request.name());
        for (int attempt = 0; attempt < TRIES; attempt++) {
            Entry current = commits.store().view().get(key);
            if (current == null) {
                if (!createIfMissing) {
                    throw ApiStatus.notFound(kind.group(), kind.plural(), request.name());
                }
                Result created = create(request, function.desired(null));
                if (created != null) {
                    return created;
                }
                continue;
            }
            Result result = swap(request, current, function);
            if (result != null) {
                return result;
            }
        }
        throw ApiStatus.conflict(kind.group(), kind.plural(), request.name(), MODIFIED);
    }

    /** Returns the result, or null if the object was created concurrently. */
    private @Nullable Result create(WriteRequest request, ObjectNode object) {
        Metadata metadata = Metadata.of(object);
        if (!metadata.uid().isEmpty()) {
            throw preconditionFailed(request, "UID", metadata.uid(), "");
        }
        metadata.node().remove("resourceVersion");
        return creation.createNamed(request, object);
    }

    /** Returns the result, or null after a concurrent change. */
    private @Nullable Result swap(WriteRequest request, Entry current, UpdateFunction function) {
        Kind kind = request.kind();
        ObjectNode old = ObjectCodec.decode(current, kind);
        ObjectNode object = function.desired(old);
        checkIdentity(request, Metadata.of(object), Metadata.of(old));
        rules.update(request, object, old);
        if (object.equals(old)
                || (request.options().apply() && FieldOwnership.differOnlyInTimes(object, old))) {
            return new Result.Stored(current, false);
        }
        if (isFinished(kind, object)) {
            return remove(request, current, object);
        }
        if (request.options().dryRun()) {
            return new Result.Shown(ObjectCodec.asIfStored(object, kind), false);
        }
        Document document = ObjectCodec.encode(object, kind, request.registry());
        if (kind.custom() && Arrays.equals(document.head(), current.document().head())
                && Arrays.equals(document.tail(), current.document().tail())) {
            return new Result.Stored(current, false); // the storage version lacks all changed fields
        }
        Outcome outcome = commits.update(request, current, document,
                Metadata.of(old).node().has("deletionTimestamp"));
        return switch (outcome) {
            case Outcome.Committed(var event) -> new Result.Stored(Objects.requireNonNull(event.current()), false);
            case Outcome.Conflict _ -> null;
        };
    }

    /** Removes a terminating object whose last finalizer this update has cleared. */
    private @Nullable Result remove(WriteRequest request, Entry current, ObjectNode object) {
        if (request.options().dryRun()) {
            return new Result.Shown(object, false);
        }
        return switch (commits.commit(Change.delete(current.key(), current.modified()))) {
            case Outcome.Committed _ -> new Result.Shown(object, false);
            case Outcome.Conflict _ -> null;
        };
    }

    private static boolean isFinished(Kind kind, ObjectNode object) {
        Metadata metadata = Metadata.of(object);
        if (!metadata.isDeleting() || !metadata.finalizers().isEmpty()) {
            return false;
        }
        Long grace = metadata.deletionGraceSeconds();
        return (grace == null || grace == 0) && !kind.strategy().isHeld(object);
    }

    private static void checkIdentity(WriteRequest request, Metadata desired, Metadata old) {
        if (!desired.uid().isEmpty() && !desired.uid().equals(old.uid())) {
            throw preconditionFailed(request, "UID", desired.uid(), old.uid());
        }
        String version = desired.resourceVersion();
        if (version.isEmpty() || version.equals("0")) {
            if (!request.kind().strategy().allowsUnconditionalUpdate()) {
                throw mustNameVersion(request.kind(), request.name());
            }
        } else if (!version.equals(old.resourceVersion())) {
            throw ApiStatus.conflict(request.kind().group(), request.kind().plural(), request.name(), MODIFIED);
        }
    }

    private static RuntimeException mustNameVersion(Kind kind, String name) {
        Problems problems = new Problems();
        problems.invalid(FieldPath.of("metadata", "resourceVersion"), "",
                "must be specified for an update");
        return ApiStatus.invalid(kind.group(), kind.names().kind(), name, problems.all());
    }

    private static RuntimeException preconditionFailed(WriteRequest request, String what, String wanted, String found) {
        return ApiStatus.conflict(request.kind().group(), request.kind().plural(), request.name(),
                "Precondition failed: " + what + " in precondition: " + wanted + ", " + what + " in object meta: "
                        + found);
    }
}
