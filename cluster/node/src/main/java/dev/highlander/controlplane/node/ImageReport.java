package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.CachedImage;
import io.fabric8.kubernetes.api.model.ContainerImage;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The field {@code images} of a node's status. Not thread-safe. */
final class ImageReport {
    private static final Logger log = LoggerFactory.getLogger(ImageReport.class);
    /** The kubelet's default nodeStatusMaxImages. */
    private static final int MAX_IMAGES = 50;

    private final String node;
    private final Source source;
    private boolean failing;

    /** Lists the images of the node's runtime. */
    interface Source {
        List<CachedImage> list() throws IOException;
    }

    ImageReport(String node, Source source) {
        this.node = node;
        this.source = source;
    }

    /** The largest images, as a kubelet reports them. While the runtime cannot list them, the {@code last} report stays. */
    List<ContainerImage> next(List<ContainerImage> last) {
        try {
            List<ContainerImage> images = source.list().stream()
                    .sorted(Comparator.comparingLong(CachedImage::sizeBytes).reversed()
                            .thenComparing(image -> image.names().toString()))
                    .limit(MAX_IMAGES).map(image -> new ContainerImage(image.names(), image.sizeBytes())).toList();
            failing = false;
            return images;
        } catch (IOException e) {
            if (!failing) {
                log.warn("cannot report the node's images node={} error=\"{}\"", node, e.getMessage());
            }
            failing = true;
            return last;
        }
    }
}
