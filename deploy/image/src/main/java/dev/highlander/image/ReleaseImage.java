package dev.highlander.image;

import com.google.cloud.tools.jib.api.ImageReference;
import com.google.cloud.tools.jib.api.InvalidImageReferenceException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The container image that belongs to a release.
 *
 * @param reference the image's full name, unless that is chosen later
 * @param architectures the image's CPU architectures
 */
record ReleaseImage(Optional<ImageReference> reference, List<String> architectures) {
    static ReleaseImage named(String reference, List<String> architectures) throws IOException {
        try {
            return new ReleaseImage(Optional.of(ImageReference.parse(reference)), architectures);
        } catch (InvalidImageReferenceException _) {
            throw new IOException("found the image '" + reference + "', expected one such as HOST/PATH/NAME:TAG");
        }
    }

    /** An argument file for Java, with the system properties that {@code inject} and the controller read. */
    String javaOptions() {
        return reference.map(name -> "-Dhighlander.release.image=" + name.toStringWithQualifier() + "\n").orElse("")
                + "-Dhighlander.release.architectures=" + String.join(",", architectures) + "\n";
    }
}
