package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ProcessorsTest {
    @Test
    void aCommandGetsTheObjectAndTheEpoch(@TempDir Path folder) throws Exception {
        Path out = folder.resolve("out");
        ExecProcessor processor = new ExecProcessor(
                List.of("sh", "-c", "cat > " + out + "; echo \" $HIGHLANDER_OBJECT $HIGHLANDER_EPOCH\" >> " + out));
        processor.process(Tasks.of("a", 1));
        assertThat(Files.readString(out)).contains("\"name\":\"a\"").endsWith(" ConfigMap/n/a 1000003\n");

        processor.processAll(List.of(Tasks.of("a", 1), Tasks.of("b", 1)));
        assertThat(Files.readString(out)).startsWith("{\"apiVersion\":\"v1\",\"kind\":\"List\",\"items\":[")
                .contains("\"name\":\"a\"", "\"name\":\"b\"", "\"shard.io/epoch\":\"1000003\"");
    }

    @Test
    void aCommandThatFailsIsQuoted() {
        assertThatThrownBy(() -> new ExecProcessor(List.of("sh", "-c", "echo no such table; exit 3"))
                .process(Tasks.of("a", 1))).isInstanceOf(IOException.class)
                .hasMessageContaining("exit code 3: no such table");
    }

    @Test
    void aReceiverGetsTheObjectAndTheFence() throws Exception {
        AtomicReference<String> got = new AtomicReference<>("");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            if (exchange.getRequestHeaders().containsKey("Upgrade")) {
                // As uvicorn, which does not read the body then.
                exchange.sendResponseHeaders(422, -1);
                exchange.close();
                return;
            }
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            got.set(exchange.getRequestHeaders().getFirst("Highlander-Epoch") + " "
                    + exchange.getRequestHeaders().getFirst("Highlander-Lease") + " "
                    + exchange.getRequestHeaders().getFirst("Highlander-Holder") + " " + body);
            exchange.sendResponseHeaders(body.contains("\"b\"") ? 500 : 204, -1);
            exchange.close();
        });
        server.start();
        try (HttpProcessor processor = new HttpProcessor(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/"))) {
            processor.process(Tasks.of("a", 1));
            assertThat(got.get()).startsWith("1000003 shard.io/config/7 shard-a {").contains("\"name\":\"a\"");
            assertThatThrownBy(() -> processor.process(Tasks.of("b", 1))).hasMessageContaining("answered 500");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aCommandThatDoesNotReadALargeInputIsStillStopped(@TempDir Path folder) throws Exception {
        Path pid = folder.resolve("pid");
        ExecProcessor processor = new ExecProcessor(List.of("sh", "-c", "echo $$ > " + pid + "; exec sleep 120"));
        Task task = Tasks.of("a", 1);
        task.object().setAdditionalProperty("data", "x".repeat(500_000));
        FutureTask<Void> run = new FutureTask<>(() -> {
            processor.process(task);
            return null;
        });
        Thread thread = Thread.ofVirtual().start(run);
        await().until(() -> Files.exists(pid) && Files.readString(pid).endsWith("\n"));
        thread.interrupt();
        assertThatThrownBy(() -> run.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(InterruptedException.class);
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))).isEmpty();
    }
}
