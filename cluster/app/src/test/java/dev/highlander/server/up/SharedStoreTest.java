package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.server.keys.KeyFolder;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.server.store.SharedStoreOptions;
import dev.highlander.server.store.Storage;
import dev.highlander.testsupport.server.PostgresServer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two processes of {@code up} on one database are one cluster. */
@Tag("long")
class SharedStoreTest {
    private static final Duration BOUND = Duration.ofSeconds(60);
    private static final List<String> ELECTED = List.of("kube-scheduler", "kube-controller-manager");

    /** One process of the two. */
    private static final class Member implements AutoCloseable {
        private final DataDirectory directory;
        private final Running running;
        private final KubernetesClient client;

        Member(Path folder, PostgresStoreConfig database) throws IOException, InterruptedException {
            Path file = Files.writeString(Files.createDirectories(folder).resolve("config.yaml"),
                    "storageType: memory\n");
            directory = DataDirectory.take(folder.resolve("data"));
            running = Running.start(
                    Configuration.load(file, Map.of("--port", "0", "--id", folder.getFileName().toString())), true,
                    directory,
                    ClusterOptions.passing(TestServices.RANGE).withStorage(new Storage.Shared(database)),
                    ControllerGroup.of(1),
                    new Output(new PrintWriter(new StringWriter())));
            client = new KubernetesClientBuilder()
                    .withConfig(Config.fromKubeconfig(directory.resolve("kubeconfig").toFile())).build();
        }

        /** The lease's holder; empty if none. */
        String holder(String lease) {
            Lease found = client.leases().inNamespace("kube-system").withName(lease).get();
            return found == null ? "" : Objects.requireNonNullElse(found.getSpec().getHolderIdentity(), "");
        }

        String node() throws IOException {
            return Files.readString(directory.resolve("node-name"));
        }

        @Override
        public void close() {
            client.close();
            try {
                running.stop();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                running.close();
                directory.close();
            }
        }
    }

    @Test
    void bothServeTheSameObjectsAndOneOfThemActs(@TempDir Path folder) throws Exception {
        try (PostgresServer postgres = PostgresServer.start()) {
            PostgresStoreConfig database = PostgresStoreConfig
                    .builder("jdbc:postgresql://127.0.0.1:" + postgres.port() + "/postgres")
                    .properties(Map.of("user", "postgres")).build();
            Member one = new Member(folder.resolve("one"), database);
            new KeyFolder(folder.resolve("other/data/pki"))
                    .replaceWith(new KeyFolder(folder.resolve("one/data/pki")).read());
            try (Member other = new Member(folder.resolve("other"), database)) {
                ConfigMap map = new ConfigMapBuilder().withNewMetadata().withName("shared").withNamespace("default")
                        .endMetadata().addToData("count", "0").build();
                one.client.resource(map).create();
                for (int i = 1; i <= 20; i++) {
                    KubernetesClient client = i % 2 == 0 ? one.client : other.client;
                    ConfigMap read = client.configMaps().inNamespace("default").withName("shared").get();
                    assertThat(read.getData()).containsEntry("count", "" + (i - 1));
                    read.getData().put("count", "" + i);
                    client.resource(read).update();
                }

                await().atMost(BOUND).until(() -> other.client.nodes().list().getItems().size() == 2);
                for (String lease : ELECTED) {
                    await().atMost(BOUND).until(() -> !other.holder(lease).isEmpty());
                }

                one.close();

                // Each lease is either handed over or kept.
                for (String lease : ELECTED) {
                    await().atMost(BOUND).until(() -> other.holder(lease).contains(other.node()));
                }
            }
        }
    }

    @Test
    void rejectsInvalidOptionsWithoutPrintingSecrets() {
        SharedStoreOptions options = new SharedStoreOptions();
        assertThat(options.config(Map.of())).isEmpty();

        options.events = "redis://cache";
        assertThatThrownBy(() -> options.config(Map.of())).isInstanceOf(UserError.class)
                .hasMessage("--events requires a shared database; set --store");

        assertThat(options.config(Map.of("HIGHLANDER_STORE", "postgres://me:secret@db:5433/cluster?sslmode=require")))
                .hasValueSatisfying(config -> assertThat(config).hasToString("postgres://me@db:5433/cluster"));

        options.store = "mysql://me:secret@db/cluster";
        assertThatThrownBy(() -> options.config(Map.of())).isInstanceOf(UserError.class)
                .hasMessageStartingWith("--store: 'mysql://***@db/cluster', expected postgres://")
                .hasMessageNotContaining("secret");

        options.store = "postgres://db/cluster";
        options.events = "redis://:secret@";
        assertThatThrownBy(() -> options.config(Map.of())).isInstanceOf(UserError.class)
                .hasMessageStartingWith("--events: expected redis://").hasMessageNotContaining("secret");
    }
}
