package dev.highlander.workloads.guard.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeClassifierTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final String CLAIM = "persistentVolumeClaim: {claimName: data-0}";
    private static final VolumeClassifier CLASSIFIER = new VolumeClassifier(true,
            List.of("listed", "csi.trident.netapp.io", "rook-ceph.rbd.csi.ceph.com"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ebs.csi.aws.com            | vol-1         | ''                          | EXCLUSIVE | AFTER_EXPIRY
            pd.csi.storage.gke.io      | d             | ''                          | EXCLUSIVE | AFTER_EXPIRY
            disk.csi.azure.com         | d             | maxShares: "1"              | EXCLUSIVE | AFTER_EXPIRY
            cinder.csi.openstack.org   | d             | ''                          | EXCLUSIVE | AFTER_EXPIRY
            csi.vsphere.vmware.com     | d             | ''                          | EXCLUSIVE | AFTER_EXPIRY
            csi.hetzner.cloud          | d             | ''                          | EXCLUSIVE | AFTER_EXPIRY
            dobs.csi.digitalocean.com  | d             | ''                          | EXCLUSIVE | AFTER_EXPIRY
            listed                     | d             | ''                          | EXCLUSIVE | ALSO_FROM_RUNNING_HOLDER
            csi.trident.netapp.io      | d             | protocol: block             | EXCLUSIVE | ALSO_FROM_RUNNING_HOLDER
            rook-ceph.rbd.csi.ceph.com | d             | ''                          | EXCLUSIVE | AFTER_EXPIRY
            csi.trident.netapp.io      | d             | protocol: file              | UNFENCED  | NEVER
            ebs.csi.aws.com            | local-ebs://d | ''                          | UNFENCED  | NEVER
            pd.csi.storage.gke.io      | d             | data-cache-mode: writeback  | UNFENCED  | NEVER
            disk.csi.azure.com         | d             | MAXSHARES: "10"             | UNFENCED  | NEVER
            disk.csi.azure.com         | d             | cachingmode: readwrite      | UNFENCED  | NEVER
            csi.vsphere.vmware.com     | file:d        | ''                          | UNFENCED  | NEVER
            my.ebs.csi.aws.com         | d             | ''                          | UNFENCED  | NEVER
            driver.longhorn.io         | d             | ''                          | UNFENCED  | NEVER
            rbd.csi.ceph.com           | d             | ''                          | UNFENCED  | NEVER
            """)
    void aVolumeIsClassifiedByDriverHandleAndAttributes(String driver, String handle, String attributes,
            VolumeClass expected,
            ClassifiedVolume.Move move) {
        assertThat(CLASSIFIER.classify(bound("csi: {driver: %s, volumeHandle: '%s', volumeAttributes: {%s}}"
                .formatted(driver, handle, attributes), false)))
                .extracting(ClassifiedVolume::volumeClass, ClassifiedVolume::move).containsExactly(expected, move);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accessModes: [ReadWriteOnce, ReadOnlyMany], csi: {driver: listed, volumeHandle: d} | false | UNFENCED
            accessModes: [ReadWriteMany], csi: {driver: other, volumeHandle: d}                | true  | HARMLESS
            capacity: {storage: 1Gi}, claimRef: {name: data-0}, nfs: {server: s, path: /}      | false | UNFENCED
            capacity: {storage: 1Gi}, claimRef: {name: data-0}, nfs: {server: s, path: /}      | true  | HARMLESS
            iscsi: {lun: 0}                                                                    | true  | UNFENCED
            iscsi: {lun: 0, readOnly: true}                                                    | false | UNFENCED
            nfs: {server: s, path: /, readOnly: true}                                          | false | UNFENCED
            csi: {driver: other, volumeHandle: d, readOnly: true}                              | false | UNFENCED
            hostPath: {path: /d}                                                               | false | UNFENCED
            local: {path: /d}                                                                  | false | UNFENCED
            azureDisk: {diskURI: d, cachingMode: ReadWrite}                                    | false | UNFENCED
            cinder: {volumeID: d}                                                              | false | EXCLUSIVE
            """)
    void aClaimIsJudgedByItsPersistentVolume(String spec, boolean mountedReadOnly, VolumeClass expected) {
        assertThat(CLASSIFIER.classify(bound(spec, mountedReadOnly)).volumeClass()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nfs: {server: s, path: /}                             | UNFENCED
            csi: {driver: listed}                                 | UNFENCED
            sourceOfTheFuture: {}                                 | UNFENCED
            persistentVolumeClaim: {claimName: unread}            | UNFENCED
            persistentVolumeClaim: {claimName: c, readOnly: true} | HARMLESS
            csi: {driver: secrets, readOnly: true}                | HARMLESS
            hostPath: {path: /d}                                  | HARMLESS
            ephemeral: {}                                         | HARMLESS
            gcePersistentDisk: {pdName: d}                        | EXCLUSIVE
            """)
    void anInlineSourceIsJudgedByItself(String source, VolumeClass expected) {
        assertThat(CLASSIFIER.classify(volume(source, false)).volumeClass()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"data, HARMLESS", "data-0, HARMLESS", "other, UNFENCED", "true, UNFENCED"})
    void anObjectAcceptsOnlyTheVolumeThatItNames(String name, VolumeClass expected) {
        assertThat(CLASSIFIER.classify(volume(CLAIM, false).acceptedIfIn(Set.of(name))).volumeClass())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"NOT_ATTACHED", "DOES_NOTHING"})
    void listingDoesNotHelpADriverWithoutADetach(PodVolume.Detach detach) {
        assertThat(
                CLASSIFIER.classify(bound("csi: {driver: listed, volumeHandle: d}", false).with(detach)).isUnfenced())
                .isTrue();
    }

    @Test
    void withoutMovesAnExclusiveDiskIsLeftToKubernetes() {
        assertThat(new VolumeClassifier(false, List.of()).classify(bound("cinder: {volumeID: d}", false)))
                .extracting(ClassifiedVolume::volumeClass, ClassifiedVolume::move)
                .containsExactly(VolumeClass.EXCLUSIVE, ClassifiedVolume.Move.NEVER);
    }

    private static PodVolume bound(String spec, boolean mountedReadOnly) {
        return volume(CLAIM, mountedReadOnly).boundTo(YAML.unmarshal("spec: {" + spec + "}", PersistentVolume.class));
    }

    private static PodVolume volume(String source, boolean mountedReadOnly) {
        List<PodVolume> volumes = PodVolume.of(YAML.unmarshal(
                """
                        volumes: [{name: tmp, emptyDir: {}}, {name: bare}, {name: settings, configMap: {name: c}}, {name: data, %s}]
                        containers: [{name: main, volumeMounts: [{name: data, readOnly: %s}]}]
                        """
                        .formatted(source, mountedReadOnly),
                PodSpec.class));
        assertThat(volumes).hasSize(1);
        return volumes.getFirst();
    }
}
