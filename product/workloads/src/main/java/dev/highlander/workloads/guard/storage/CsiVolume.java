package dev.highlander.workloads.guard.storage;

import dev.highlander.io.Hashes;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A volume as its CSI driver knows it. Several PersistentVolumes can name the same one. In-tree volumes are translated as by Kubernetes'
 * {@code csi-translation-lib}.
 */
public record CsiVolume(String driver, String handle) {
    private static final String PREFIX = "kubernetes.io/csi/";
    private static final String GCE = "pd.csi.storage.gke.io";
    /** Kubernetes adds the zone or region, which it derives from labels and affinities. */
    private static final String GCE_IN_TREE = "projects/UNSPECIFIED/";

    /** Empty if no CSI driver attaches it. */
    public static Optional<CsiVolume> of(PersistentVolume volume) {
        PersistentVolumeSpec spec = volume.getSpec();
        return Optional.ofNullable(spec.getCsi()).map(csi -> new CsiVolume(csi.getDriver(), csi.getVolumeHandle()))
                .or(() -> inTree("cinder.csi.openstack.org", spec.getCinder(), disk -> disk.getVolumeID()))
                .or(() -> {
                    Volume inline = new Volume();
                    inline.setAwsElasticBlockStore(spec.getAwsElasticBlockStore());
                    inline.setGcePersistentDisk(spec.getGcePersistentDisk());
                    inline.setAzureDisk(spec.getAzureDisk());
                    inline.setVsphereVolume(spec.getVsphereVolume());
                    inline.setPortworxVolume(spec.getPortworxVolume());
                    return of(inline);
                });
    }

    /** The disk that a pod names directly, without a claim. */
    public static Optional<CsiVolume> of(Volume volume) {
        return inTree("ebs.csi.aws.com", volume.getAwsElasticBlockStore(), disk -> lastSegment(disk.getVolumeID()))
                .or(() -> inTree(GCE, volume.getGcePersistentDisk(), disk -> GCE_IN_TREE + disk.getPdName()))
                .or(() -> inTree("disk.csi.azure.com", volume.getAzureDisk(), disk -> disk.getDiskURI()))
                .or(() -> inTree("cinder.csi.openstack.org", volume.getCinder(), disk -> disk.getVolumeID()))
                .or(() -> inTree("csi.vsphere.vmware.com", volume.getVsphereVolume(), disk -> disk.getVolumePath()))
                .or(() -> inTree("pxd.portworx.com", volume.getPortworxVolume(), disk -> disk.getVolumeID()));
    }

    /** Parses an entry of a Node's {@code volumesInUse} or {@code volumesAttached}. */
    public static Optional<CsiVolume> parse(String uniqueName) {
        int separator = uniqueName.indexOf('^');
        return uniqueName.startsWith(PREFIX) && separator > 0
                ? Optional.of(new CsiVolume(uniqueName.substring(PREFIX.length(), separator),
                        uniqueName.substring(separator + 1)))
                : Optional.empty();
    }

    /** Its entry in a Node's status. */
    public String uniqueName() {
        return PREFIX + driver + "^" + handle;
    }

    /** Whether an entry of a Node's status stands for this volume. */
    public boolean isListedAs(CsiVolume entry) {
        return equals(entry) || (driver.equals(GCE) && handle.startsWith(GCE_IN_TREE)
                && entry.handle.startsWith(GCE_IN_TREE) && mayBe(entry));
    }

    /** Whether both may be one disk. A GCE disk has several handles, and Azure's ignore case. */
    public boolean mayBe(CsiVolume other) {
        return driver.equals(other.driver) && (driver.equals(GCE)
                ? lastSegment(handle).equals(lastSegment(other.handle))
                : handle.equalsIgnoreCase(other.handle));
    }

    /** The name of its VolumeAttachment, as {@code getAttachmentName} in Kubernetes' CSI plugin derives it. */
    public String attachmentName(String node) {
        return "csi-" + HexFormat.of().formatHex(Hashes.sha256(handle + driver + node));
    }

    private static <T> Optional<CsiVolume> inTree(String driver, @Nullable T source, Function<T, String> handle) {
        return Optional.ofNullable(source).map(handle).map(found -> new CsiVolume(driver, found));
    }

    private static String lastSegment(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
