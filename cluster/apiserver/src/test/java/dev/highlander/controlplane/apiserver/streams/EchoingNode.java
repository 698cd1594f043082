package dev.highlander.controlplane.apiserver.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.controlplane.apiserver.http.Duplex;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A fake node whose commands echo their input. The command's first word is its exit code. */
final class EchoingNode implements NodeStreams {
    /** Completed when a session is closed before its command has ended. */
    final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();

    @Override
    public InputStream log(String node, LogRequest request) throws IOException {
        if (request.previous()) {
            throw new NoSuchLogException("previous terminated container \"" + request.container() + "\" not found");
        }
        return new ByteArrayInputStream((node + " " + request.tailLines() + " " + request.sinceTime()).getBytes(UTF_8));
    }

    @Override
    public List<Usage> usage(String node) {
        return List.of(new Usage(new Target("default", "web", "main"), Instant.parse("2026-01-02T03:04:05Z"), 7, 42));
    }

    @Override
    public Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        if (target.pod().equals("ended")) {
            throw new NotRunningException("container \"" + target.container() + "\" is not running");
        }
        return new Echo(Integer.parseInt(command.getFirst()), wanted.input());
    }

    @Override
    public Session attach(String node, Target target, Wanted wanted) throws IOException {
        return new Echo(0, wanted.input());
    }

    /** The PID is the length of the signal's name. */
    @Override
    public long signal(String node, Target target, String signal) throws IOException {
        if (target.pod().equals("ended")) {
            throw new NotRunningException("its command is not running");
        }
        return signal.length();
    }

    @Override
    public Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        if (port == 1) {
            throw new IOException("connection refused");
        }
        Echo echo = new Echo(0, true);
        return new Duplex() {
            @Override
            public InputStream input() {
                return echo.output();
            }

            @Override
            public OutputStream output() {
                return echo.input();
            }

            @Override
            public void close() {
                echo.close();
            }
        };
    }

    /** Echoes stdin in upper case. Resize events and the closing message go to stderr. */
    private final class Echo implements Session {
        private final int code;
        private final BytePipe output = new BytePipe();
        private final BytePipe error = new BytePipe();
        private final CompletableFuture<Integer> ended = new CompletableFuture<>();
        private final OutputStream input = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[]{(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                put(output, new String(bytes, from, length, UTF_8).toUpperCase(Locale.ROOT));
            }

            @Override
            public void close() throws IOException {
                put(error, "over");
                output.end();
                error.end();
                ended.complete(code);
            }
        };

        Echo(int code, boolean reads) throws IOException {
            this.code = code;
            if (!reads) {
                input.close();
            }
        }

        private static void put(BytePipe pipe, String words) throws IOException {
            try {
                pipe.put(words.getBytes(UTF_8));
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }

        @Override
        public OutputStream input() {
            return input;
        }

        @Override
        public InputStream output() {
            return output;
        }

        @Override
        public InputStream error() {
            return error;
        }

        @Override
        public void resize(int columns, int rows) throws IOException {
            put(error, columns + "x" + rows + " ");
        }

        @Override
        public Optional<Integer> await(Duration timeout) throws IOException, InterruptedException {
            try {
                return Optional.of(ended.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (ExecutionException e) {
                throw new IOException(e);
            }
        }

        @Override
        public void close() {
            if (ended.complete(137)) {
                abandoned.complete(true);
            }
            output.end();
            error.end();
        }
    }
}
