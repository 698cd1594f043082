package dev.highlander.compatibility.rounds;

import dev.highlander.operator.Replica;
import dev.highlander.operator.sdk.ShardedOperator;
import io.fabric8.kubernetes.client.Config;
import io.javaoperatorsdk.operator.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** The main class of one replica. Its arguments are the kubeconfig, the namespace and its name. */
final class RoundsOperator {
    private RoundsOperator() {}

    /** Runs until it is told to stop, or killed. */
    public static void main(String[] arguments) throws InterruptedException {
        Config connection = Config.fromKubeconfig(Path.of(arguments[0]).toFile());
        connection.setNamespace(arguments[1]);
        Operator operator = new ShardedOperator(Replica.of("rounds", connection).named(arguments[2]), _ -> {});
        operator.register(new RoundsReconciler(arguments[2]), settings -> settings.settingNamespace(arguments[1]));
        operator.installShutdownHook(Duration.ofSeconds(10));
        operator.start();
        new CountDownLatch(1).await();
    }
}
