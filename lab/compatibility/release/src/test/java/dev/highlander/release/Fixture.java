package dev.highlander.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What one release has stored, as {@link FixtureWriter} has recorded it. The README beside the fixtures describes their files. */
record Fixture(String version) {
    static final String WRITTEN_AT = "written-at.txt";
    static final String STORES = "stores.tar.xz.base64";
    static final String POSTGRES = "postgres-leases.sql";
    static final String REDIS = "redis.json";
    static final String KUBERNETES = "kubernetes.json";
    static final String MYSQL = "mysql.sql";
    static final String INJECTED = "injected.yaml";
    static final String SERVER = "server.tar.xz.base64";

    private static final Path ROOT = Build.current().home().resolve("lab/compatibility/release/src/test/fixtures");

    /** The fixtures that have this file, oldest first. */
    static List<Fixture> with(String file) throws IOException {
        try (Stream<Path> folders = Files.list(ROOT)) {
            return folders.filter(folder -> Files.exists(folder.resolve(file)))
                    .map(folder -> new Fixture(String.valueOf(folder.getFileName())))
                    .sorted(Comparator.comparingInt(Fixture::minor)).toList();
        }
    }

    /** The N of version 0.N. */
    int minor() {
        return Integer.parseInt(version.split("\\.", -1)[1]);
    }

    /** A test adds it to the deadlines of leases, so that those have not expired. */
    Duration age() throws IOException {
        return Duration.between(Instant.parse(read(WRITTEN_AT).strip()), Instant.now());
    }

    Path path(String file) {
        return ROOT.resolve(version).resolve(file);
    }

    String read(String file) throws IOException {
        return Files.readString(path(file));
    }

    void write(String file, String text) throws IOException {
        Files.createDirectories(ROOT.resolve(version));
        Files.writeString(path(file), text.stripTrailing() + "\n");
    }

    /** Stores these entries of a directory, without the programs and scripts that a node writes for its machine. */
    void pack(String file, Path directory, List<String> entries) throws IOException, InterruptedException {
        tar(directory, Stream.concat(Stream.of("--create", "--sort=name", "--exclude=data/node/programs",
                "--exclude=launch", "--exclude=enter"), entries.stream()));
        byte[] archive = Files.readAllBytes(directory.resolve("fixture.tar.xz"));
        write(file, Base64.getMimeEncoder(120, new byte[]{'\n'}).encodeToString(archive));
    }

    void unpack(String file, Path directory) throws IOException, InterruptedException {
        Files.write(directory.resolve("fixture.tar.xz"), Base64.getMimeDecoder().decode(read(file)));
        tar(directory, Stream.of("--extract", "--no-same-owner"));
    }

    @Override
    public String toString() {
        return version;
    }

    private static void tar(Path directory, Stream<String> arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(Stream.of("tar", "--xz", "--file=fixture.tar.xz"), arguments).toList();
        try (Child tar = Child.start(new ProcessBuilder(command).directory(directory.toFile()),
                directory.resolve("tar.log"))) {
            tar.awaitSuccess();
        }
    }
}
