package dev.highlander.controlplane.apiserver.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpHeaderValue;

/**
 * Sends each piece of an HTTP/1.1 answer as a whole chunk (RFC 9112, section 7.1), the line end behind it included.
 *
 * <p>Jetty sends that line end in front of the next chunk. Clients that wait for it, Python's among them, would see an event of a watch or a
 * line of a log only when the next one comes.
 */
final class WholeChunks implements HeldBackStream.Sink {
    private static final byte[] LINE_END = "\r\n".getBytes(US_ASCII);
    private static final byte[] LAST = "0\r\n\r\n".getBytes(US_ASCII);

    private final HeldBackStream.Sink connection;

    /** Chunks go there as they are. */
    WholeChunks(HeldBackStream.Sink connection) {
        this.connection = connection;
    }

    /**
     * Says so in the head. For Jetty this is an answer that ends with its connection, whose bytes it leaves alone; it would see to the chunks
     * itself if the header bore the name that it knows.
     */
    static void announce(HttpFields.Mutable headers) {
        headers.put(HttpHeader.CONNECTION, HttpHeaderValue.CLOSE.asString());
        headers.add(new HttpField(null, "Transfer-Encoding", "chunked"));
    }

    @Override
    public void write(boolean last, List<ByteBuffer> pieces) throws IOException {
        List<ByteBuffer> framed = new ArrayList<>(pieces.size() + 3);
        int size = HeldBackStream.Sink.size(pieces);
        if (size > 0) {
            framed.add(ByteBuffer.wrap((Integer.toHexString(size) + "\r\n").getBytes(US_ASCII)));
            framed.addAll(pieces);
            framed.add(ByteBuffer.wrap(LINE_END));
        }
        if (last) {
            framed.add(ByteBuffer.wrap(LAST));
        }
        connection.write(last, framed);
    }
}
