/**
 * The OpenAPI endpoints: one v3 document per group version, and one v2 document for everything.
 *
 * <p>Documents are built on demand from the built-in data files and the CRDs, and cached until the served kinds change.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.openapi;

import org.jspecify.annotations.NullMarked;
