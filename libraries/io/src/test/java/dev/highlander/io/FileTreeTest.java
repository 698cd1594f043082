package dev.highlander.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileTreeTest {
    @Test
    void aDeletionFollowsNoLink(@TempDir Path folder) throws IOException {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        Path kept = Files.createFile(outside.resolve("kept"));
        Path tree = Files.createDirectory(folder.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("link"), outside);
        Path link = Files.createSymbolicLink(folder.resolve("link"), outside);

        FileTree.delete(tree);
        FileTree.delete(link);

        assertThat(FileTree.names(folder)).containsExactly("outside");
        assertThat(kept).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"r-x------", "rw-------", "---------"})
    void aDirectoryWithoutPermissionsIsDeletedToo(String mode, @TempDir Path folder) throws IOException {
        Path closed = Files.createDirectories(folder.resolve("tree/closed"));
        Files.createFile(closed.resolve("file"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString(mode));

        FileTree.delete(folder.resolve("tree"));

        assertThat(folder).isEmptyDirectory();
    }
}
