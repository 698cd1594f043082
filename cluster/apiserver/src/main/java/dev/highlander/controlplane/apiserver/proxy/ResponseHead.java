package dev.highlander.controlplane.apiserver.proxy;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;

/** The status and headers of an HTTP/1.1 response, with names in lower case. */
final class ResponseHead implements HttpParser.ResponseHandler {
    private static final int MAX_BYTES = 64 << 10;

    private final Map<String, String> headers = new LinkedHashMap<>();
    private int status;
    private boolean complete;
    private String problem = "";

    private ResponseHead() {}

    /** Reads no byte beyond the head, because another protocol may follow. */
    static ResponseHead read(InputStream input) throws IOException {
        ResponseHead head = new ResponseHead();
        HttpParser parser = new HttpParser(head, MAX_BYTES);
        while (!head.complete) {
            byte[] next = input.readNBytes(1);
            if (next.length == 0) {
                throw new EOFException("the backend's response headers are truncated");
            }
            parser.parseNext(ByteBuffer.wrap(next));
            if (!head.problem.isEmpty()) {
                throw new IOException("the backend's response is not valid HTTP: " + head.problem);
            }
        }
        return head;
    }

    int status() {
        return status;
    }

    Map<String, String> headers() {
        return headers;
    }

    @Override
    public void startResponse(HttpVersion version, int code, String reason) {
        status = code;
    }

    @Override
    public void parsedHeader(HttpField field) {
        headers.merge(field.getLowerCaseName(), field.getValue(), (one, other) -> one + ", " + other);
    }

    @Override
    public boolean headerComplete() {
        complete = true;
        return true;
    }

    @Override
    public void badMessage(HttpException failure) {
        problem = failure.getCode() + " " + failure.getReason();
    }

    @Override
    public void earlyEOF() {
        problem = "it ends early";
    }

    @Override
    public boolean content(ByteBuffer content) {
        return true;
    }

    @Override
    public boolean contentComplete() {
        return true;
    }

    @Override
    public boolean messageComplete() {
        return true;
    }
}
