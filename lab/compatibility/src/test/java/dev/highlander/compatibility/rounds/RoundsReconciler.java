package dev.highlander.compatibility.rounds;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.time.InstantSource;

/** A plain reconciler that is unaware of sharding. */
@ControllerConfiguration(informer = @Informer(labelSelector = Rounds.LABEL + "=" + Rounds.VALUE))
public class RoundsReconciler implements Reconciler<ConfigMap> {
    private static final Duration LASTING = Duration.ofMillis(50);

    private final String replica;

    /** Creates a reconciler that records the given replica name on each object. */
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
