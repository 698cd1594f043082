package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.CachedImage;
import io.fabric8.kubernetes.api.model.ContainerImage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImageReportTest {
    /** Empty while the runtime fails. */
    private Optional<List<CachedImage>> cached = Optional.empty();
    private final ImageReport report = new ImageReport("node",
            () -> cached.orElseThrow(() -> new IOException("the engine is down")));

    @Test
    void reportsTheFiftyLargestImages() {
        cached = images(60);
        assertThat(report.next(List.of())).hasSize(50).startsWith(new ContainerImage(List.of("image:60"), 60L))
                .endsWith(new ContainerImage(List.of("image:11"), 11L));
    }

    @Test
    void theLastReportStaysUntilTheRuntimeRecovers() {
        cached = images(2);
        List<ContainerImage> last = report.next(List.of());
        cached = Optional.empty();
        assertThat(report.next(last)).hasSize(2).isEqualTo(last);
        cached = images(3);
        assertThat(report.next(last)).hasSize(3);
    }

    private static Optional<List<CachedImage>> images(int count) {
        return Optional.of(IntStream.rangeClosed(1, count)
                .mapToObj(size -> new CachedImage(List.of("image:" + size), size)).toList());
    }
}
