package com.example;

import dev.highlander.operator.Replica;
import dev.highlander.operator.ShardedReconciler;
import io.fabric8.kubernetes.api.model.ConfigMap;

/** The library watches, queues and retries. Start as many replicas as you like. */
public class SimpleOperator {
    public static void main(String[] arguments) throws InterruptedException {
        ShardedReconciler operator = ShardedReconciler.start(Replica.of("greetings"), ConfigMap.class,
                (map, context) -> Greetings.reconcile(map, context.client()));
        Runtime.getRuntime().addShutdownHook(new Thread(operator::close));
        Thread.currentThread().join();
    }
}
