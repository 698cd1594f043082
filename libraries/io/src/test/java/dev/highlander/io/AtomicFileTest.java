package dev.highlander.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AtomicFileTest {
    private final Path folder;
    private final Path file;

    AtomicFileTest(@TempDir Path folder) {
        this.folder = folder;
        this.file = folder.resolve("file");
    }

    interface Write {
        void to(Path file, byte[] content) throws IOException;
    }

    static List<Named<Write>> writes() {
        return List.of(Named.of("write", AtomicFile::write), Named.of("writeSynced", AtomicFile::writeSynced),
                Named.of("writePrivate", AtomicFile::writePrivate));
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aReaderThatHasBegunKeepsTheOldContent(Write write) throws IOException {
        Files.writeString(file, "the old content");
        try (InputStream reader = Files.newInputStream(file)) {
            write.to(file, "new".getBytes(UTF_8));

            assertThat(reader).hasContent("the old content");
        }
        assertThat(file).hasContent("new");
        assertThat(FileTree.names(folder)).containsExactly("file");
    }

    @ParameterizedTest
    @MethodSource("writes")
    void nothingRemainsOfAWriteThatACrashHasInterrupted(Write write) throws IOException {
        Files.writeString(folder.resolve("file.new"), "a longer content");

        write.to(file, "new".getBytes(UTF_8));

        assertThat(file).hasContent("new");
    }

    @Test
    void aPrivateFileDoesNotInheritTheModeOfTheOneThatItReplaces() throws IOException {
        Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));

        AtomicFile.writePrivate(file, "secret".getBytes(UTF_8));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    }

    @Test
    void aFailedWriteLeavesNoCopyOfASecret() throws IOException {
        Files.createDirectories(file.resolve("obstacle"));

        assertThatIOException().isThrownBy(() -> AtomicFile.writePrivate(file, "secret".getBytes(UTF_8)));

        assertThat(FileTree.names(folder)).containsExactly("file");
    }
}
