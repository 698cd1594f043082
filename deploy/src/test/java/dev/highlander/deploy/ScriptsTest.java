package dev.highlander.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher and the release scripts in an empty checkout, with a JDK and a Maven that only print how they were called. */
@Tag("integration")
class ScriptsTest {
    private final Path home;
    private final Path jdk;

    ScriptsTest(@TempDir Path home) {
        this.home = home;
        this.jdk = home.resolve("my jdk");
    }

    @BeforeEach
    void createCheckout() throws IOException {
        for (String file : List.of("highlander", "pom.xml", "README.md", "docs/install.md", "scripts/release",
                "scripts/version", "deploy/archive/lib/jvm-options.sh")) {
            Files.createDirectories(home.resolve(file).getParent());
            Files.copy(Path.of("..", file), home.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        program(jdk.resolve("bin/javac"), "exit 1");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        program(home.resolve("bin/mvn"), "echo \"[ERROR] Maven ran on $JAVA_HOME\"; exit 1");
        program(home.resolve("bin/helm"), "exit 1");
    }

    @Test
    void theLauncherBuildsWithTheJdkThatItHasFound() throws Exception {
        assertThat(run("./highlander up", 1)).contains("Maven ran on " + jdk);
    }

    @Test
    void javaGetsUtf8AndTheCallersLocaleIsKept() throws Exception {
        String show = "unset HIGHLANDER_CALLER_LC_ALL; %s; . deploy/archive/lib/jvm-options.sh;"
                + " printenv LC_ALL HIGHLANDER_CALLER_LC_ALL";

        assertThat(run(show.formatted("unset LC_ALL"), 0)).isEqualTo("C.UTF-8\n\n");
        assertThat(run(show.formatted("export LC_ALL=POSIX"), 0)).isEqualTo("C.UTF-8\nPOSIX\n");
    }

    @Test
    void theHeapOfUpFollowsItsLimitUpToHalfTheMemory() throws Exception {
        String twoGib = ". deploy/archive/lib/jvm-options.sh; kib=2097152 mib=320; fit_programs up %s; echo $mib";

        assertThat(run(twoGib.formatted(""), 0)).isEqualTo("928\n");
        assertThat(run(twoGib.formatted("--max-programs 500"), 0)).isEqualTo("528\n");
        assertThat(run(twoGib.formatted("--max-programs=10"), 0)).isEqualTo("320\n");
        assertThat(run(twoGib.formatted("--max-programs 2000"), 0)).isEqualTo("1024\n");
        assertThat(run(twoGib.formatted("--max-programs many"), 0)).isEqualTo("928\n");
    }

    @Test
    void theScriptsStartFromACheckoutWithAutocrlf() throws Exception {
        Tools.require("git");
        Files.copy(Path.of("../.gitattributes"), home.resolve(".gitattributes"));
        run("git init --quiet && git add .gitattributes highlander scripts", 0);

        run("git -c core.autocrlf=true checkout-index --all --prefix=windows/", 0);

        assertThat(run("windows/highlander --java-home", 0)).isEqualToIgnoringNewLines(jdk.toString());
        run("cp pom.xml windows && windows/scripts/version", 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"image", "dist", "lock"})
    void macOsGetsAlternativesBeforeAnyBuild(String command) throws Exception {
        program(home.resolve("bin/uname"), "echo Darwin");

        assertThat(run("./highlander " + command, 2)).hasLineCount(1).contains("needs Linux", "--runtime simulated");
    }

    @Test
    void theStartupCacheGetsNoMachineCode() throws Exception {
        Path built = home.resolve("target/launcher/cluster");
        Files.createDirectories(built.resolve("lib"));
        Files.createDirectories(built.resolve("cacheable"));
        Files.createFile(built.resolve("built"));
        program(built.resolve("highlander-gate"), "echo \"$@\"; exit 1");
        program(jdk.resolve("bin/java"), "echo \"$@\"; exit 1");

        String start = run("./highlander up", 1);
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(built.resolve("untrained")));

        assertThat(List.of(start, Files.readString(built.resolve("training.log")),
                Files.readString(built.resolve("training-client.log")),
                Files.readString(built.resolve("training-lock.log"))))
                .allMatch(arguments -> arguments.contains("-XX:-AOTAdapterCaching"));
    }

    @ParameterizedTest
    @CsvSource({"up,cluster", "--help,cluster", "logs demo,cluster", "-n demo runs,cluster", "demo guard,lab",
        "help bench,lab", "--kubeconfig a bench api,lab"})
    void onlyBenchmarksAndDemosBuildTheLab(String arguments, String part) throws Exception {
        program(home.resolve("bin/mvn"), "echo \"[ERROR] $*\"; exit 1");

        assertThat(run("./highlander " + arguments, 1)).contains(" -pl " + part + "/app");
    }

    @Test
    void buildingTheLabLeavesTheFilesOfUpAlone() throws Exception {
        letBuildsSucceed();
        String jarOfUp = "target/launcher/cluster/lib/app.jar";
        assertThat(run("./highlander up", 0)).contains("building Highlander", jarOfUp);
        program(home.resolve("lab/bench/src/main/changed"), "");

        assertThat(run("./highlander demo", 0)).contains("building the benchmarks", "target/launcher/lab/lib/app.jar");

        assertThat(home.resolve(jarOfUp)).content(UTF_8).contains("-pl cluster/app");
        assertThat(run("./highlander up", 0)).doesNotContain("building");
    }

    @Test
    void theFullImageGetsTheCurrentLab() throws Exception {
        letBuildsSucceed();
        String image = "./highlander image --tar image.tar";
        assertThat(run(image, 0)).contains("building Highlander", "building the benchmarks", "ImageCommand --tar");
        assertThat(run(image, 0)).doesNotContain("building");

        Path source = home.resolve("lab/bench/src/main/changed");
        program(source, "");
        Instant built = Files.getLastModifiedTime(home.resolve("target/launcher/lab/built")).toInstant();
        Files.setLastModifiedTime(source, FileTime.from(built.plusSeconds(1)));

        assertThat(run(image, 0)).contains("building the benchmarks").doesNotContain("building Highlander");
    }

    @ParameterizedTest
    @ValueSource(strings = {"image --tar image.tar --product", "image --help", "dist --out release"})
    void theProductImageAndAReleaseNeedNoLab(String arguments) throws Exception {
        letBuildsSucceed();

        assertThat(run("./highlander " + arguments, 0)).contains("building Highlander")
                .doesNotContain("building the benchmarks");
    }

    @ParameterizedTest
    @CsvSource({"./highlander,client", "./highlander --help,client", "./highlander logs -f job,client",
        "./highlander up,highlander",
        "./highlander --config a.yaml,highlander", "./highlander workloads --context=a,highlander",
        "HIGHLANDER_JAVA_OPTS=-XX:+UseG1GC ./highlander workloads,highlander"})
    void eachCommandStartsWithItsCache(String command, String cache) throws Exception {
        Path built = home.resolve("target/launcher/cluster");
        Files.createDirectories(built.resolve("lib"));
        for (String file : List.of("built", "highlander.aot", "client.aot")) {
            Files.createFile(built.resolve(file));
        }
        program(jdk.resolve("bin/java"), "echo \"$@\"");

        assertThat(run(command, 0)).contains("/" + cache + ".aot ").containsOnlyOnce("GC ");
    }

    @Test
    void aNewVersionReachesTheInstallCommands() throws Exception {
        run("scripts/version 9.8.7", 0);

        assertThat(home.resolve("docs/install.md")).content(UTF_8).contains("9.8.7").doesNotContain("-SNAPSHOT");
        assertThat(home.resolve("README.md")).content(UTF_8).doesNotContain("-SNAPSHOT");
    }

    @ParameterizedTest
    @CsvSource({"docker.io/team, no nested repository", "localhost/a --charts localhost/a, would replace the image",
        "localhost/a --charts localhost:1/b, expected a path on localhost"})
    void aReleaseRefusesAPlaceThatCannotHoldTheChart(String arguments, String message) throws Exception {
        assertThat(run("scripts/release --registry " + arguments, 2)).contains(message);
    }

    /** Maven writes its arguments into each build's only jar, and Java prints its arguments. */
    private void letBuildsSucceed() throws IOException {
        program(home.resolve("bin/uname"), "echo Linux");
        program(jdk.resolve("bin/java"), "echo \"$@\"");
        program(home.resolve("bin/mvn"), """
                for folder in cluster/app/target/highlander lab/app/target/highlander; do
                  mkdir -p $folder/lib && touch $folder/untrained && echo "$*" >$folder/lib/app.jar
                done""");
    }

    private String run(String command, int exitCode) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command).directory(home.toFile())
                .redirectErrorStream(true);
        builder.environment().put("HIGHLANDER_JAVA_HOME", jdk.toString());
        builder.environment().put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        ProcessResult process = ProcessResult.of(builder);
        assertThat(process.exitCode()).as("%s", process.output()).isEqualTo(exitCode);
        return process.output();
    }

    private static void program(Path file, String script) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
