package dev.highlander.controlplane.node.runtime.docker;

import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.DockerClient;
import dev.highlander.io.FileTree;
import dev.highlander.testsupport.ChildProcesses;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Assumptions;

/**
 * A private Docker engine with one image built from the host's static busybox. Needs {@code dockerd} and root;
 * otherwise tests are skipped.
 */
public final class TestEngine {
    public static final String IMAGE = "highlander-test-busybox";

    private static final Path DAEMON = Path.of("/usr/sbin/dockerd");
    private static final Path BUSYBOX = Path.of("/bin/busybox");
    /** Stops the engine when the pipe closes, even if the test JVM is killed. */
    private static final String KEEPER = "exec 3<&0; \"$@\" & engine=$!; { read _ <&3; kill $engine; } & "
            + "wait $engine";
    private static final List<String> COMMANDS = List.of("sh", "cat", "echo", "env", "false", "grep", "hostname",
            "httpd",
            "id", "ls", "nc", "printf", "ps", "sleep", "stty", "tar", "true", "wc", "wget", "dd", "tail");

    private final Path directory;
    private final Process daemon;

    private TestEngine(Path directory, Process daemon) {
        this.directory = directory;
        this.daemon = daemon;
    }

    /** Starts it, or skips the test with the reason. */
    public static TestEngine start() throws IOException {
        String missing = missing();
        if (!missing.isEmpty()) {
            System.err.println("SKIPPED: the Docker runtime is not tried here: " + missing);
        }
        Assumptions.assumeTrue(missing.isEmpty(), missing);
        Path directory = Files.createTempDirectory("engine");
        Process daemon = ChildProcesses.start(new ProcessBuilder("sh", "-c", KEEPER, "engine", DAEMON.toString(),
                "--data-root",
                directory.resolve("data").toString(), "--exec-root", directory.resolve("exec").toString(), "-p",
                directory.resolve("pid").toString(), "-H", "unix://" + directory.resolve("socket"))
                .redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile()));
        TestEngine engine = new TestEngine(directory, daemon);
        try {
            await("dockerd").until(engine::answers);
            engine.importImage();
            return engine;
        } catch (RuntimeException | IOException e) {
            engine.close();
            throw e;
        }
    }

    private static String missing() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return "that takes root";
        }
        if (!Files.isExecutable(DAEMON)) {
            return DAEMON + " is missing (Debian package docker.io)";
        }
        return Files.isExecutable(BUSYBOX) ? "" : BUSYBOX + " is missing (Debian package busybox-static)";
    }

    public Path socket() {
        return directory.resolve("socket");
    }

    private boolean answers() {
        try {
            Engine.connect(socket()).close();
            return true;
        } catch (IOException e) {
            if (!daemon.isAlive()) {
                throw new IllegalStateException("dockerd does not run: " + supervisorError(), e);
            }
            return false;
        }
    }

    private String supervisorError() {
        try {
            List<String> lines = Files.readAllLines(directory.resolve("log"));
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 5), lines.size()));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void importImage() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream archive = new TarArchiveOutputStream(bytes, StandardCharsets.UTF_8.name())) {
            byte[] busybox = Files.readAllBytes(BUSYBOX);
            TarArchiveEntry program = new TarArchiveEntry("bin/busybox");
            program.setSize(busybox.length);
            program.setMode(0755);
            archive.putArchiveEntry(program);
            archive.write(busybox);
            archive.closeArchiveEntry();
            for (String command : COMMANDS) {
                TarArchiveEntry link = new TarArchiveEntry("bin/" + command, TarConstants.LF_SYMLINK);
                link.setLinkName("busybox");
                archive.putArchiveEntry(link);
                archive.closeArchiveEntry();
            }
            TarArchiveEntry folder = new TarArchiveEntry("tmp/");
            folder.setMode(01777);
            archive.putArchiveEntry(folder);
            archive.closeArchiveEntry();
        }
        try (Engine engine = Engine.connect(socket())) {
            DockerClient client = engine.client();
            client.loadImageCmd(
                    new ByteArrayInputStream(ImageArchive.of(IMAGE + ":latest", "amd64", bytes.toByteArray())))
                    .exec();
        }
    }

    /** Creates a copy of {@link #IMAGE} with a {@code USER}, and returns its name. */
    public String imageWithUser(String user) throws IOException {
        String name = IMAGE + "-" + user.replace(':', '-');
        try (Engine engine = Engine.connect(socket())) {
            DockerClient client = engine.client();
            String container = client.createContainerCmd(IMAGE).withCmd("true").withUser(user).exec().getId();
            client.commitCmd(container).withRepository(name).exec();
            client.removeContainerCmd(container).exec();
        }
        return name;
    }

    public void close() throws IOException {
        daemon.getOutputStream().close();
        try {
            if (!daemon.waitFor(60, TimeUnit.SECONDS)) {
                daemon.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        FileTree.delete(directory);
    }
}
