package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the chart says to values that it cannot use. Nothing is installed. */
class SchemaTest {
    private static final Path SCHEMA = HelmRelease.CHART.resolve("values.schema.json");

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @Test
    void workloadsHaveTheSchemaOfTheCustomResources() throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        ObjectNode schema = (ObjectNode) mapper.readTree(SCHEMA.toFile());
        schema.set("$defs", WorkloadSchema.definitions());
        DefaultPrettyPrinter lines = new DefaultPrettyPrinter().withObjectIndenter(new DefaultIndenter("  ", "\n"));
        String text = mapper.writer(lines).writeValueAsString(schema).replace("\" : ", "\": ") + "\n";
        if ("write".equals(System.getProperty("highlander.deploy"))) {
            Files.writeString(SCHEMA, text);
        }
        assertThat(SCHEMA).as("write it anew with -Dhighlander.deploy=write").content().isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {redis: {adr: 'my-redis:6379'}}                                  | adr
            {redis: {addr: my-redis}}                                        | redis/addr
            {redis: {addr: 'r:6379', tlsClientCertificate: true}}            | needs redis.tlsSecret
            {redis: {addr: 'r:6379', existingSecretSentinelKey: k}}          | redis.existingSecret, which is not set
            {storageType: etcd}                                              | storageType
            {storageType: redis}                                             | --set redis.addr=HOST:PORT
            {storageType: db}                                                | --set databaseURL=postgres://
            {storageType: raft, replicaCount: 2}                             | an odd number
            {replicaCount: 0}                                                | replicaCount
            {console: {bind: 127.0.0.1, usersSecret: users}}                 | usersSecret is set
            {databaseURL: 'https://h/x'}                                     | databaseURL
            {tenants: [{name: a}, {name: a}]}                                | is listed twice
            {allNamespaces: true, tenants: [{name: a}, {name: b}]}           | label each resource with its tenant
            {allNamespaces: true, rbac: {namespaces: [a]}}                   | unset one of the two
            {workloads: {processes: [{name: p, imaeg: busybox}]}}            | imaeg
            {workloads: {processes: [{name: p}]}}                            | image
            {workloads: {cronJobs: [{name: p, image: i}]}}                   | schedule
            {workloads: {services: [{name: p, image: i, replicas: many}]}}   | replicas
            """)
    void valuesThatCannotBeUsedAreRefusedByName(String values, String named) throws Exception {
        assertThatThrownBy(() -> render(values)).isInstanceOf(IllegalStateException.class).hasMessageContaining(named);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {workloads: {processes: [{name: p, image: i, env: {PORT: 8080, DEBUG: true}, terminationGracePeriod: 5s}]}}
            {workloads: {processes: [{name: p, workloadCRDRef: {kind: WorkloadProcess, name: other}}]}}
            {redis: {addr: 'my-redis:6379', password: 12345}, leader: {lockTTL: 15, renewInterval: 500ms}}
            {global: {any: thing}}
            """)
    void valuesThatAConfigurationFileMayHaveAreTaken(String values) throws Exception {
        render(values);
    }

    private void render(String values) throws Exception {
        InstallCommand install = new Helm(HelmRelease.CHART).install().clientOnly().dryRun()
                .withDryRunOption(com.marcnuri.helm.DryRun.CLIENT).withName("r").withNamespace("n")
                .withKubeVersion("1.32.0").withValuesFile(Files.writeString(folder.resolve("values.yaml"), values));
        install.call();
    }
}
