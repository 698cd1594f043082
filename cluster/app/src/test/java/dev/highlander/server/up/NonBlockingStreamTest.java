package dev.highlander.server.up;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NonBlockingStreamTest {
    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private final ByteArrayOutputStream reader = new ByteArrayOutputStream() {
        @Override
        public void flush() {
            blocked.complete(true);
            resumed.join();
        }
    };

    @Test
    void aBlockedReaderCostsLinesOfProgramsButNoTimeAndNoMessage() throws IOException {
        try (NonBlockingStream stream = new NonBlockingStream("test", new PrintStream(reader, false, UTF_8))) {
            stream.printLine("first\u001b");
            blocked.join();
            for (int i = 0; i < NonBlockingStream.PROGRAM_BYTES / 1024 + 7; i++) {
                stream.printLine("x".repeat(1023));
            }
            stream.write("a warning\n".getBytes(UTF_8));
            resumed.complete(true);

            await().untilAsserted(() -> assertThat(reader.toString(UTF_8).replaceAll("x{1023}\n", ""))
                    .startsWith("first\\u001b\na warning\nhighlander: 7 lines were not printed"));
        }
    }
}
