package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.Configuration;
import dev.highlander.resources.config.HighlanderConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HintsTest {
    private static final String DEFAULT = "http://127.0.0.1:8080/";

    @TempDir
    Path folder;

    @Test
    void theProgramIsNamedAsAShellFindsIt() throws IOException {
        HighlanderConfig none = config("workloads: {}");
        Path clone = program("my clone/highlander").resolveSibling("");
        Path installed = program("opt/bin/highlander");
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("highlander"), installed);

        assertThat(new Hints(clone, clone, bin.toString()).console(DEFAULT, none))
                .containsExactly("./highlander workloads");
        assertThat(new Hints(clone, bin, "").console(DEFAULT, none))
                .containsExactly("'" + clone + "/highlander' workloads");
        assertThat(new Hints(folder.resolve("opt"), clone, bin.toString()).console(DEFAULT, none))
                .containsExactly("highlander workloads");
    }

    @Test
    void theHintsNameAConfiguredWorkloadThePortAndTheToken() throws IOException {
        HighlanderConfig config = config("""
                console: {readTokenFile: %s/token}
                workloads:
                  cronJobs: [{name: report, image: busybox, schedule: '@daily', command: [date]}]
                  processes: [{name: queue, image: busybox, command: [date]}]
                """.formatted(folder));
        String options = " --url http://127.0.0.1:9090/ --token-file token";
        assertThat(new Hints(folder, folder, "").console("http://127.0.0.1:9090/", config)).containsExactly(
                "highlander workloads" + options, "highlander runs report" + options,
                "highlander describe queue" + options, "highlander logs -f queue" + options);
    }

    @Test
    void aKubeconfigsPathIsQuotedForTheShell() {
        assertThat(Hints.kubectl(Path.of("/my data/kubeconfig")))
                .isEqualTo("kubectl --kubeconfig '/my data/kubeconfig' get pods -A -w");
    }

    private Path program(String name) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.createFile(file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private HighlanderConfig config(String text) throws IOException {
        return Configuration
                .load(Files.writeString(folder.resolve("config.yaml"), "storageType: memory\n" + text), Map.of())
                .config();
    }
}
