package dev.highlander.controlplane.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * How a kind's objects are stored. Several kinds may share a collection, such as the versions of a CRD or the two Event
 * APIs.
 *
 * @param collection the collection in the store, for example {@code deployments.apps}
 * @param groupVersion the storage version
 * @param toStorage converts from this kind's version to the storage version
 * @param fromStorage converts from the storage version to this kind's version
 */
public record Storage(String collection, GroupVersion groupVersion, UnaryOperator<ObjectNode> toStorage,
        UnaryOperator<ObjectNode> fromStorage) {
    /** A converter that supports batches, so that a list needs only one call to a conversion webhook. */
    public interface Together extends UnaryOperator<ObjectNode> {
        /** Converts the objects, preserving their order. */
        List<ObjectNode> all(List<ObjectNode> objects);
    }

    private record Identity() implements UnaryOperator<ObjectNode> {
        @Override
        public ObjectNode apply(ObjectNode object) {
            return object;
        }
    }

    /** Stores objects in the served version, without conversion. */
    public static Storage same(String collection, GroupVersion groupVersion) {
        return new Storage(collection, groupVersion, new Identity(), new Identity());
    }

    /** Whether stored bytes can be served without conversion. */
    public boolean isAsServed() {
        return fromStorage instanceof Identity;
    }
}
