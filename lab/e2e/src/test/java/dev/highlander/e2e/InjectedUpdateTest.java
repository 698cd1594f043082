package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A Deployment with one replica and the default strategy, which no controller follows. */
@ExtendWith(EndToEnd.class)
class InjectedUpdateTest {
    @Test
    void adoptsWithoutOverlapAndSurvivesBrokenUpdate(Cluster cluster) {
        Witness witness = new Witness(cluster);
        try (TestNamespace namespace = new TestNamespace(cluster, "injected-update")) {
            String rollout = "rollout status deployment/web -n " + namespace.name() + " --timeout=";
            cluster.apply(namespace.name(), chart(witness, "8000"));
            cluster.kubectl(rollout + "3m");

            cluster.apply(namespace.name(), namespace.inject(chart(witness, "8000")));
            cluster.kubectl(rollout + "3m");
            cluster.kubectl("wait job --all --for=condition=Complete -n " + namespace.name());
            long adopted = namespace.awaitServedEpochAbove(0);

            cluster.apply(namespace.name(), namespace.inject(chart(witness, "no-port")));
            namespace.awaitServedEpochAbove(adopted);
            assertThat(cluster.tryKubectl(rollout + "5s").output()).doesNotContain("successfully rolled out");

            cluster.apply(namespace.name(), namespace.inject(chart(witness, "0.0.0.0:8000")));
            cluster.kubectl(rollout + "3m");
            assertThat(witness.overlaps()).isZero();
        }
    }

    private static String chart(Witness witness, String port) {
        String script = witness.command().replaceFirst("\"$",
                "; echo \\${HIGHLANDER_EPOCH:-0} >/tmp/index.html; exec httpd -f -h /tmp -p " + port + "\"");
        return """
                {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 8000}]}}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec:
                      terminationGracePeriodSeconds: 2
                      volumes: [%s]
                      containers:
                        - {name: web, image: 'busybox:1.36', command: [sh, -c, %s], volumeMounts: [%s],
                           readinessProbe: {httpGet: {port: 8000}, periodSeconds: 2}}
                """
                .formatted(witness.volume(), script, witness.mount());
    }
}
