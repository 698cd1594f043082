package dev.highlander.app.controller.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.data.PrivateFiles;
import dev.highlander.resources.Workload;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.internal.config.ConfigFiles;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ConfigurationWatchTest {
    private static final String ONE = """
            workloads:
              processes:
                - {name: a, image: busybox}
                - {name: b, image: busybox}
            """;

    @TempDir
    Path folder;
    private final ManualTime time = new ManualTime();
    private final List<List<String>> followed = Collections.synchronizedList(new ArrayList<>());
    private final List<String> announced = Collections.synchronizedList(new ArrayList<>());
    private final List<Boolean> pruning = Collections.synchronizedList(new ArrayList<>());
    private Path file;
    private ConfigurationWatch watch;

    @BeforeEach
    void start() throws IOException {
        file = folder.resolve("config.yaml");
        Files.writeString(file, ONE);
        watch = watch(Configuration.load(file, Map.of()));
    }

    private ConfigurationWatch watch(LoadedConfig first) {
        return ConfigurationWatch.start(first,
                new ConfigurationWatch.Source(() -> Optional.of(file).filter(Files::exists),
                        () -> Configuration.load(file, Map.of())),
                time, time.clock(), loaded -> {
                    HighlanderConfig config = loaded.config();
                    followed.add(config.workloads().stream().map(Workload::key).map(key -> key.name()).toList());
                    pruning.add(config.removesUnlisted());
                }, announced::add);
    }

    @AfterEach
    void stop() {
        watch.close();
    }

    @Test
    void aChangedFileIsAppliedOnceItStopsChanging() throws IOException {
        poll(3);
        assertThat(followed).isEmpty();
        Files.writeString(file, "tenant: other\nworkloads: {processes: [{name: b, image: 'busybox:2'}, "
                + "{name: c, image: busybox}, {name: d, image: busybox}]}");
        poll(1);
        assertThat(followed).as("it may be half written").isEmpty();
        poll(1);
        assertThat(followed).containsExactly(List.of("b", "c", "d"));
        assertThat(announced).containsExactly("reloaded the configuration: workloads added 2, changed 1, removed 1; "
                + "other changed settings take effect after a restart");
        poll(3);
        assertThat(followed).hasSize(1);
    }

    @Test
    void anInvalidFileIsRejectedAndTheLastValidOneStaysInForce() throws IOException {
        Files.writeString(file, "workloads: {processes: [{name: c, image: busybox}, {name: d, imaeg: busybox}]}");
        poll(2);
        assertThat(followed).isEmpty();
        assertThat(watch.view().orElseThrow().refused()).contains("did you mean `image`?");
        assertThat(announced).singleElement().asString().startsWith("the changed configuration is invalid");
        Files.writeString(file, ONE + "    - {name: c, image: busybox}\n");
        poll(2);
        assertThat(followed).containsExactly(List.of("a", "b", "c"));
        assertThat(watch.view().orElseThrow().refused()).isEmpty();
        assertThat(watch.view().orElseThrow().loadedAt()).isEqualTo(time.clock().instant());
    }

    @Test
    void aStartAcceptsARefusedWorkloadButAnEditWithItIsRejectedWhole() throws IOException {
        Files.writeString(file, ONE + "    - {name: c, image: busybox, replicas: 0}\n");
        assertThat(Configuration.load(file, Map.of()).config().workloads()).hasSize(3);
        poll(2);
        assertThat(followed).isEmpty();
        assertThat(watch.view().orElseThrow().refused()).contains("processes[2].replicas: found `0`");
    }

    @Test
    void aFileThatIsGoneOrEmptyStopsNothing() throws IOException {
        Files.delete(file);
        poll(2);
        assertThat(watch.view().orElseThrow().refused()).contains("there is no such file");
        Files.writeString(file, "");
        poll(2);
        assertThat(watch.view().orElseThrow().refused()).contains("this file is empty");
        Files.writeString(file, "namespace: elsewhere\n" + ONE);
        poll(2);
        assertThat(watch.view().orElseThrow().refused()).contains("it can't change while the controller runs");
        assertThat(followed).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "# ours\n", "---\n", "tenant: default\n", "workloads:\n", "workloads: null\n",
        "workloads:\n  processes:\n", "workloads:\n  processes:\n  services: []\n",
        "workloads:\n  processes:\n    - name: a\n      image: busybox\n      env:\n"})
    void aTruncatedFileIsRejected(String cut) throws IOException {
        Files.writeString(file, cut);
        poll(2);
        assertThat(followed).isEmpty();
        assertThat(watch.view().orElseThrow().refused()).containsAnyOf("`workloads: {}`", "cut off");
        Files.writeString(file, "workloads: {}");
        poll(2);
        assertThat(followed).containsExactly(List.of());
        assertThat(pruning).containsExactly(true);
    }

    @Test
    void aTruncationInTheLastWorkloadDoesNotChangeIt() throws IOException {
        String upToScript = ONE + "    - name: c\n      image: busybox\n      script:\n";
        Files.writeString(file, upToScript + "        commands: [date]\n");
        poll(2);
        Files.writeString(file, upToScript);
        poll(2);
        assertThat(followed).hasSize(1);
        assertThat(watch.view().orElseThrow().refused()).contains("workloads.processes[2].script: the file ends here");
    }

    @Test
    void aFileWithAListWithoutValueIsFollowedWithoutPruningIfItRemovesNothing() throws IOException {
        Files.writeString(file, ONE + "    - {name: c, image: busybox}\n  services:\n");
        poll(2);
        assertThat(followed).containsExactly(List.of("a", "b", "c"));
        assertThat(pruning).containsExactly(false);
    }

    @Test
    void anEditThatKeepsSizeAndTimestampIsFollowed() throws IOException {
        FileTime modified = Files.getLastModifiedTime(file);
        Files.writeString(file, ONE.replace("name: b", "name: c"));
        Files.setLastModifiedTime(file, modified);
        poll(2);
        assertThat(followed).containsExactly(List.of("a", "c"));
    }

    @Test
    void anEditWhileTheControllerStartsIsFollowed() throws IOException {
        watch.close();
        LoadedConfig first = Configuration.load(file, Map.of());
        Files.writeString(file, ONE.replace("name: b", "name: c"));
        watch = watch(first);
        poll(2);
        assertThat(followed).containsExactly(List.of("a", "c"));
    }

    @Test
    void aSwappedConfigMapLinkIsFollowed() throws IOException {
        for (String version : List.of("x", "y")) {
            Path content = Files.createDirectory(folder.resolve(version));
            Files.writeString(content.resolve("config.yaml"), ONE.replace("name: b", "name: " + version));
        }
        Files.createSymbolicLink(folder.resolve("..data"), Path.of("x"));
        Files.delete(file);
        Files.createSymbolicLink(file, Path.of("..data/config.yaml"));
        poll(2);
        Files.move(Files.createSymbolicLink(folder.resolve("..next"), Path.of("y")), folder.resolve("..data"),
                StandardCopyOption.ATOMIC_MOVE);
        poll(2);
        assertThat(followed).containsExactly(List.of("a", "x"), List.of("a", "y"));
    }

    @Test
    void aFileThatAppearsLaterIsFollowedIfItIsThisTenants() throws IOException {
        watch.close();
        HighlanderConfig defaults = Configuration.load(file, Map.of()).config().withoutWorkloads();
        Files.delete(file);
        watch = watch(new LoadedConfig(defaults, Optional.empty(), List.of(), "", LoadedConfig.NO_WORKLOADS,
                Optional.empty(), ConfigFiles.NONE));
        poll(2);
        assertThat(watch.view()).isEmpty();
        Files.writeString(file, "tenant: other\n" + ONE);
        poll(2);
        assertThat(watch.view().orElseThrow().refused()).contains("tenant: found `other`, expected `default`");
        Files.writeString(file, ONE);
        poll(2);
        assertThat(followed).containsExactly(List.of("a", "b"));
        assertThat(pruning).containsExactly(true);
    }

    @Test
    void aRemovalFromAnIncludedFileWaitsForAReloadSoThatAWorkloadCanMove() throws IOException {
        Files.writeString(file, "include: up.d");
        poll(2);
        assertThat(watch.view().orElseThrow().refused()).contains("there is no folder");
        Path included = Files.createDirectory(folder.resolve("up.d"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        poll(2);
        assertThat(watch.view().orElseThrow().refused()).contains("this file has no `workloads`");
        PrivateFiles.replace(included.resolve("first.yaml"), ONE.getBytes(StandardCharsets.UTF_8));
        poll(2);

        Files.move(included.resolve("first.yaml"), folder.resolve("aside"));
        poll(2);
        assertThat(watch.pendingRemoval()).get().asString().contains("process default/a", "first.yaml:3");
        Files.move(folder.resolve("aside"), included.resolve("second.yaml"));
        poll(2);
        assertThat(watch.pendingRemoval()).isEmpty();

        Files.delete(included.resolve("second.yaml"));
        poll(2);
        assertThat(watch.reload()).isTrue();
        assertThat(followed).containsExactly(List.of("a", "b"), List.of("a", "b"), List.of());
        assertThat(pruning).containsOnly(true);
    }

    /** Advances the clock by this many seconds, with one poll of the file in each. */
    private void poll(int times) {
        for (int i = 0; i < times; i++) {
            time.advance(Duration.ofSeconds(1));
            // A poll sets the next timer when it is done.
            await().until(() -> time.timers() == 1);
        }
    }
}
