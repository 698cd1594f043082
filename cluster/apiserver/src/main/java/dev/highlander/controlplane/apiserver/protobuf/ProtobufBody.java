package dev.highlander.controlplane.apiserver.protobuf;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.DocumentException;

/** Decodes request bodies of the media type {@value #MEDIA_TYPE}. */
public final class ProtobufBody {
    public static final String MEDIA_TYPE = "application/vnd.kubernetes.protobuf";

    private ProtobufBody() {}

    /**
     * Decodes a built-in object or options into the equivalent JSON tree, dropping unknown fields. Zeros and empty
     * strings are kept, because Go always writes them; the schema decoder applies {@code omitempty} later.
     *
     * @param body the whole body with its envelope; the caller limits its size
     * @return the object, with the {@code apiVersion} and {@code kind} of its envelope
     * @throws DocumentException if it is malformed, nested too deeply, or of an unknown kind
     */
    public static ObjectNode read(byte[] body) {
        return new MessageReader(MessageTable.get()).object(Envelope.open(body), 1);
    }
}
