package dev.highlander.compatibility.rounds;

import dev.highlander.bench.operators.Rounds;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.time.InstantSource;

/** Answers objects, and knows nothing of other replicas. */
@ControllerConfiguration(informer = @Informer(labelSelector = Rounds.LABEL + "=" + Rounds.VALUE))
public class RoundsReconciler implements Reconciler<ConfigMap> {
    private static final Duration LASTING = Duration.ofMillis(50);

    private final String replica;

    /** With the name that it leaves behind. */
    RoundsReconciler(String replica) {
        this.replica = replica;
    }

    @Override
    public UpdateControl<ConfigMap> reconcile(ConfigMap object, Context<ConfigMap> context)
            throws InterruptedException {
        Rounds.answer(context.getClient(), object, replica, LASTING, InstantSource.system())
                .ifPresent(effect -> System.out.println(effect.line()));
        return UpdateControl.noUpdate();
    }
}
