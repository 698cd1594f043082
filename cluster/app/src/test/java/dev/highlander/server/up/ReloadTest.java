package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.cli.data.PrivateFiles;
import dev.highlander.app.controller.config.ReloadSocket;
import dev.highlander.server.up.RunningWorld.Printed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deploys an app's file to a running {@code up}. */
@Tag("integration")
@Timeout(180)
class ReloadTest {
    private static final String JOB = "workloads: {cronJobs: [{name: migrate, namespace: shop, schedule: '@yearly', command: [echo, %s]}]}";

    @TempDir
    Path folder;

    @BeforeEach
    void createFolder() throws IOException {
        Files.createDirectory(folder.resolve("up.d"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    @Test
    void reloadSucceedsOnlyWhenTheFilesAreInForce() throws Exception {
        try (RunningWorld world = RunningWorld.start(folder, "include: up.d")) {
            write("up.d/shop.yaml", JOB.formatted("first"));
            assertThat(reload(world, "shop.yaml", 0)).contains("added cronjob shop/migrate");
            write("up.d/shop.yaml", JOB.formatted("second"));
            assertThat(reload(world, folder + "/up.d/shop.yaml", 0)).contains("changed cronjob shop/migrate");
            assertThat(world.cli("run", "shop/migrate", "--wait").out()).isEqualTo("second\n");
            assertThat(world.cli("suspend", "shop/migrate", "--wait").out()).contains("has no active run");
            write("up.d/shop.yaml", JOB.formatted("second").replace("migrate", "upgrade"));
            assertThat(reload(world, "shop.yaml", 0))
                    .contains("shop/upgrade does not take over the history and logs of cronjob shop/migrate");
            write("up.d/shop.yaml", JOB.formatted("third"));
            assertThat(reload(world, "shop.yaml", 0)).doesNotContain("history");
            assertThat(reload(world, "shpo.yaml", 2)).contains("is none of them");

            write("up.d/shop.yaml", "workloads:\n  cronJobs:\n");
            assertThat(reload(world, "shop.yaml", 2)).contains("shop.yaml:2:3");

            Files.delete(folder.resolve("up.d/shop.yaml"));
            write("config.yaml", "include: up.d\ncluster: {name: other}");
            assertThat(reload(world, "shop.yaml", 0)).contains("removed cronjob shop/migrate",
                    "after a restart: cluster");
            await().until(() -> !world.cli("workloads").out().contains("migrate"));
            assertThat(world.cli("runs", "migrate").out()).contains("Succeeded");
            assertThat(world.cli("logs", "shop/migrate").out()).contains("second");
            assertThat(world.kubectl().namespaces().withName("shop").get().isMarkedForDeletion()).isFalse();
        }
    }

    @Test
    void validateChecksACopyInPlaceOfTheInstalledFile() throws IOException {
        String config = write("up.yaml", "include: up.d");
        String installed = write("up.d/shop.yaml", "port: 1\n" + JOB.formatted("first"));
        String copy = write("copy", JOB.formatted("second"));
        assertThat(RunningWorld.command("validate", installed).err()).contains("port", "a reload rejects it");
        assertThat(RunningWorld.command("validate", copy, "--with", config, "--as", "shop.yaml").code()).isZero();
        assertThat(RunningWorld.command("validate", copy, "--with", config, "--as", "blog.yaml").err())
                .contains("expected each name once");
    }

    @Test
    void theSocketIsPrivateAndWorksBelowALongPath() throws IOException {
        Path data = folder.resolve("d".repeat(120));
        Path sockets = data.resolve(ReloadSocket.FOLDER);
        try (ReloadSocket _ = ReloadSocket.listen(sockets.resolve("up"),
                _ -> ReloadSocket.Response.failure(1, "conflict"))) {
            assertThat(Files.getPosixFilePermissions(sockets)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
            assertThat(RunningWorld.command("reload", "--data-dir", data.toString()))
                    .isEqualTo(new Printed(1, "", "highlander: conflict\n"));
        }
        assertThat(RunningWorld.command("reload", "--data-dir", data.toString()).code()).isEqualTo(2);
    }

    private static String reload(RunningWorld world, String file, int exitCode) {
        Printed printed = RunningWorld.command("reload", file, "--timeout", "2m", "--data-dir",
                String.valueOf(world.kubeconfig().getParent()));
        assertThat(printed.code()).as(printed.toString()).isEqualTo(exitCode);
        return printed.out() + printed.err();
    }

    private String write(String name, String text) throws IOException {
        PrivateFiles.replace(folder.resolve(name), text.getBytes(StandardCharsets.UTF_8));
        return folder.resolve(name).toString();
    }
}
