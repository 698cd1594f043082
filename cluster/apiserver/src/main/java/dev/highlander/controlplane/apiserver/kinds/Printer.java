package dev.highlander.controlplane.apiserver.kinds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.List;

/** Converts a kind's objects to the Table rows that {@code kubectl get} prints. */
public interface Printer {
    /** The columns in order. */
    List<Column> columns();

    /**
     * Returns an object's cells, one per column.
     *
     * @param object the object
     * @param now the reference time for ages
     */
    List<JsonNode> cells(ObjectNode object, Instant now);
}
