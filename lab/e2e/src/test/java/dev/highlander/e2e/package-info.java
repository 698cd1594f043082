/**
 * Our image, chart and manifests on a real Kubernetes, as a user installs them. {@code scripts/e2e} starts the cluster and runs these tests in
 * its network namespace, from the repository's root. The tests use no class of the product.
 */
@NullMarked
package dev.highlander.e2e;

import org.jspecify.annotations.NullMarked;
