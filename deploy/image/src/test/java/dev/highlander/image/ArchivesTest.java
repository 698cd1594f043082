package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchivesTest {
    @TempDir
    Path folder;

    private static Map<String, TarArchiveEntry> entries(Path file) throws IOException {
        Map<String, TarArchiveEntry> entries = new LinkedHashMap<>();
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(file)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                entries.put(entry.getName(), entry);
            }
        }
        return entries;
    }

    @Test
    void filesAreReadableByEverybodyKeepTheirTimeAndFollowTheirFolders() throws IOException {
        Path program = Files.writeString(Files.createDirectories(folder.resolve("in/bin")).resolve("run"), "exit");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        Files.setLastModifiedTime(program, FileTime.fromMillis(1_234_567));
        try (TarGz tar = new TarGz(folder.resolve("out.tar.gz"))) {
            tar.addAll("top", folder.resolve("in"));
        }

        Map<String, TarArchiveEntry> entries = entries(folder.resolve("out.tar.gz"));
        assertThat(entries.keySet()).containsExactly("top/", "top/bin/", "top/bin/run");
        assertThat(entries.values()).allMatch(entry -> entry.getMode() == TarGz.PROGRAM).last()
                .extracting(TarArchiveEntry::getLastModifiedTime).isEqualTo(FileTime.fromMillis(1_234_000));
    }

    @Test
    void theChartHasTheFilesThatItsLinksLeadTo() throws IOException {
        Map<String, TarArchiveEntry> entries = entries(ChartPackage.write(new Checkout(Path.of("../..")), folder));

        assertThat(entries).containsKeys("k8-highlander/Chart.yaml", "k8-highlander/crds/workloadprocesses.yaml",
                "k8-highlander/fencing/epoch-policy.yaml", "k8-highlander/templates/_pod.tpl");
        assertThat(entries.values()).noneMatch(TarArchiveEntry::isSymbolicLink);
    }
}
