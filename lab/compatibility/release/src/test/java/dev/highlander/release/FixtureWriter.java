package dev.highlander.release;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.server.MariaDbServer;
import dev.highlander.testsupport.server.RedisServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets a release fill every store, and records the result as its {@link Fixture}. It needs an empty PostgreSQL at {@code PGPORT} that {@code pg_dump} can
 * read, which the embedded one is too new for.
 */
record FixtureWriter(Build build, Fixture fixture, Path scratch) {
    void write() throws Exception {
        fixture.write(Fixture.WRITTEN_AT, Instant.now().toString());
        writeStores(Files.createDirectory(scratch.resolve("stores")));
        fixture.write(Fixture.INJECTED, InjectUpgradeTest.inject(build, scratch, InjectUpgradeTest.WITH_PASSIVE_PROXY));
        writeServer(Files.createDirectory(scratch.resolve("server")));
    }

    private void writeStores(Path directory) throws Exception {
        int postgresPort = Integer.parseInt(requireNonNull(System.getenv("PGPORT"), "run this under pg_virtualenv"));
        try (TestCluster cluster = TestCluster.start();
                RedisServer redis = RedisServer.start(scratch);
                MariaDbServer mysql = new MariaDbServer(Files.createDirectory(scratch.resolve("mysql")));
                Stores stores = new Stores(directory, postgresPort, redis.port(), Ports.next(), cluster.kubeconfig())) {
            run(StoredData.class, stores.arguments());
            fixture.write(Fixture.REDIS, redis.raw(FixtureWriter::dumpRedis).toPrettyString());
            fixture.write(Fixture.KUBERNETES, dumpKubernetes(cluster.client()).toPrettyString());
            run(StoredMySqlData.class, mysql.url(), directory.resolve("mysql.expected"));
            fixture.write(Fixture.MYSQL, dumpMySql(mysql.url()));
        }
        fixture.write(Fixture.POSTGRES, dumpPostgres("--exclude-schema=objects"));
        Files.writeString(directory.resolve("postgres-objects.sql"), dumpPostgres("--schema=objects"));
        try (Stream<Path> entries = Files.list(directory)) {
            fixture.pack(Fixture.STORES, directory,
                    entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList());
        }
    }

    private void writeServer(Path directory) throws Exception {
        Cluster cluster = new Cluster(directory);
        Files.writeString(cluster.config(), DataDirectoryTest.PORTABLE_CONFIG);
        try (Child up = cluster.up(build); KubernetesClient client = cluster.client()) {
            ConsoleClient console = new ConsoleClient(up);
            DataDirectoryTest.awaitPortableWorkloads(console);
            Files.writeString(directory.resolve("epoch.expected"), console.json("/status").path("epoch").asText());
            Files.writeString(directory.resolve("objects.expected"), client.getKubernetesSerialization()
                    .asJson(client.resourceList(DataDirectoryTest.OBJECTS).serverSideApply()));
        }
        cluster.run(build, "store", "backup", directory.resolve("backup.zip"), "--data-dir", cluster.data());
        fixture.pack(Fixture.SERVER, directory,
                List.of("backup.zip", "config.yaml", "data", "epoch.expected", "objects.expected"));
    }

    private void run(Class<?> main, Object... arguments) throws IOException, InterruptedException {
        try (Child writer = build.start(scratch.resolve("writer.log"), main, arguments)) {
            writer.awaitSuccess();
        }
    }

    /** Without comments and the commands of psql, so that JDBC can run it. */
    private String dumpPostgres(String schemas) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("pg_dump", "--host=127.0.0.1", "--username=postgres", "--inserts",
                "--no-owner", schemas, "postgres");
        try (Child dump = Child.start(command, scratch.resolve("dump.sql"))) {
            dump.awaitSuccess();
            String statements = dump.output().lines().filter(line -> !line.matches("--( .*)?|\\\\(un)?restrict .*"))
                    .collect(Collectors.joining("\n"));
            return statements.strip().replaceAll("\n{3,}", "\n\n");
        }
    }

    private static ObjectNode dumpRedis(RedisCommands<String, String> redis) {
        ObjectNode keys = Inventory.JSON.createObjectNode();
        for (String key : new TreeSet<>(redis.keys("*"))) {
            ObjectNode entry = keys.putObject(key);
            if (redis.type(key).equals("hash")) {
                entry.set("hash", Inventory.JSON.valueToTree(new TreeMap<>(redis.hgetall(key))));
            } else {
                entry.put("string", redis.get(key));
            }
            if (redis.pttl(key) > 0) {
                entry.put("ttlMillis", redis.pttl(key));
            }
        }
        return keys;
    }

    private static ArrayNode dumpKubernetes(KubernetesClient client) {
        List<HasMetadata> objects = new ArrayList<>(client.leases().inNamespace("default").list().getItems());
        objects.addAll(client.configMaps().inNamespace("default").list().getItems());
        ArrayNode dump = Inventory.JSON.createArrayNode();
        for (HasMetadata object : objects) {
            if (!object.getMetadata().getName().equals("kube-root-ca.crt")) {
                ObjectNode json = client.getKubernetesSerialization().convertValue(object, ObjectNode.class);
                json.withObject("/metadata")
                        .remove(List.of("uid", "resourceVersion", "creationTimestamp", "managedFields"));
                dump.add(json);
            }
        }
        return dump;
    }

    private static String dumpMySql(String url) throws SQLException {
        StringBuilder script = new StringBuilder();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            try (ResultSet table = statement.executeQuery("show create table highlander_leases")) {
                table.next();
                script.append(table.getString(2)).append(";\n");
            }
            try (ResultSet rows = statement.executeQuery("select * from highlander_leases order by name")) {
                while (rows.next()) {
                    StringJoiner values = new StringJoiner(", ", "insert into highlander_leases values (", ");\n");
                    for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                        String value = rows.getString(column);
                        values.add(value == null ? "null" : statement.enquoteLiteral(value));
                    }
                    script.append(values);
                }
            }
        }
        return script.toString();
    }
}
