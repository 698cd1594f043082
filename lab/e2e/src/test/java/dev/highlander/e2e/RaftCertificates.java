package dev.highlander.e2e;

import java.nio.file.Path;

/** Runs {@code highlander raft certificates} from the product image. */
final class RaftCertificates {
    private RaftCertificates() {}

    /** Creates a Secret with one certificate for all pods of a headless Service. */
    static void createSecret(Cluster cluster, String namespace, String secret, String service) {
        Path directory = cluster.newDirectory("raft-tls-");
        cluster.apply("default", """
                apiVersion: v1
                kind: Pod
                metadata: {name: certificates}
                spec:
                  restartPolicy: Never
                  volumes: [{name: out, hostPath: {path: %1$s}}]
                  containers:
                    - name: main
                      image: %2$s
                      args: [raft, certificates, --out, /out/tls, --hosts, "*.%3$s.svc,*.%3$s.svc.cluster.local"]
                      volumeMounts: [{name: out, mountPath: /out}]
                """.formatted(directory, Release.IMAGE, service + "." + namespace));
        cluster.kubectl("wait pod/certificates --for=jsonpath={.status.phase}=Succeeded --timeout=2m");
        cluster.kubectl("create secret generic " + secret + " -n " + namespace
                + " --from-file=%1$s/ca.crt --from-file=%1$s/tls.crt --from-file=%1$s/tls.key"
                        .formatted(directory.resolve("tls")));
    }
}
