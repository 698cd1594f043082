/**
 * Builds the container images, without a Docker daemon, and the files of a release.
 *
 * <p>In: the libraries that the launcher has built, the JDK that runs this and the C library of this machine, or
 * Debian's for another {@link dev.highlander.image.Platform}. Out: a tar that {@code docker load} and similar tools
 * accept, or an image in a registry; an archive, a Debian package, the chart and an SBOM.
 */
@NullMarked
package dev.highlander.image;

import org.jspecify.annotations.NullMarked;
