package dev.highlander.controlplane.apiserver.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BufferedResponseStreamTest {
    private final List<String> writes = new ArrayList<>();
    private final BufferedResponseStream stream = new BufferedResponseStream(new ChunkedEncoder(
            (_, pieces) -> writes.add(pieces.stream().map(UTF_8::decode).collect(Collectors.joining()))));

    @Test
    void flushSendsBufferedWritesAsOneChunk() throws IOException {
        stream.write("first\n".getBytes(UTF_8));
        stream.write("second\n".getBytes(UTF_8));
        stream.flush();
        stream.flush();
        stream.close();

        assertThat(writes).containsExactly("d\r\nfirst\nsecond\n\r\n", "0\r\n\r\n");
    }

    @Test
    void muchIsSentWithoutAFlush() throws IOException {
        for (int i = 0; i < 100; i++) {
            stream.write(new byte[1024]);
        }

        assertThat(writes).hasSize(2).allMatch(write -> write.startsWith("c000\r\n"));
    }
}
