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
 * Implements HTTP/1.1 chunked encoding (RFC 9112, section 7.1), sending each chunk together with its trailing CRLF.
 *
 * <p>Jetty sends that CRLF with the next chunk instead. Clients that wait for it, such as Python's, would see each
 * watch event or log line only when the next one arrives.
 */
final class ChunkedEncoder implements BufferedResponseStream.Sink {
    private static final byte[] LINE_END = "\r\n".getBytes(US_ASCII);
    private static final byte[] LAST = "0\r\n\r\n".getBytes(US_ASCII);

    private final BufferedResponseStream.Sink connection;

    ChunkedEncoder(BufferedResponseStream.Sink connection) {
        this.connection = connection;
    }

    /**
     * Sets the headers for chunked encoding in a way that Jetty does not recognize. Jetty then treats the body as
     * delimited by connection close, and adds no chunking of its own.
     */
    static void announce(HttpFields.Mutable headers) {
        headers.put(HttpHeader.CONNECTION, HttpHeaderValue.CLOSE.asString());
        headers.add(new HttpField(null, "Transfer-Encoding", "chunked"));
    }

    @Override
    public void write(boolean last, List<ByteBuffer> pieces) throws IOException {
        List<ByteBuffer> framed = new ArrayList<>(pieces.size() + 3);
        int size = BufferedResponseStream.Sink.size(pieces);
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
