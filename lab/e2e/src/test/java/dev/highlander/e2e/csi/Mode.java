package dev.highlander.e2e.csi;

import java.util.Locale;

/** How the test driver detaches. Each mode has its own driver name, so all can run in one cluster. Real names are in the product's catalogue. */
public enum Mode {
    /** A detach cuts the node off, as with a cloud disk. */
    FENCING("csi.hetzner.cloud"),
    /** The same under a name that the product does not know. */
    FENCING_UNLISTED("disk.e2e.highlander.dev"),
    /** A detach fails with a {@code detachError} as long as the node has the disk mounted. */
    HANGING("dobs.csi.digitalocean.com"),
    /** Like an array that maps a LUN to each host that asks, it refuses no attach. Its detach fences, but fails while the disk {@link Disk#setBusy is busy}. */
    PERMISSIVE("lun.e2e.highlander.dev"),
    /** There is no VolumeAttachment, and any node can mount, as with NFS. */
    NO_ATTACH("share.e2e.highlander.dev"),
    /** Like external-attacher's trivial handler, it sets no finalizer and detaches nothing. Its catalogued name must not make it trusted. */
    NO_FINALIZER("cinder.csi.openstack.org"),
    /** It sets the finalizer and reports a detach that cuts nothing, as Ceph RBD does. The API does not show the difference. */
    NO_FENCE("leaky.e2e.highlander.dev");

    public static final String DETACH_ERROR = "the disk is busy";

    private final String driver;

    Mode(String driver) {
        this.driver = driver;
    }

    public String driver() {
        return driver;
    }

    /** For the names of objects and files, such as {@code no-attach}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether the driver tracks which node has the disk, as one with ControllerPublishVolume does. */
    boolean tracksAttachment() {
        return this != NO_ATTACH && this != NO_FINALIZER;
    }
}
