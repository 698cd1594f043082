/** The implemented Kubernetes version. Not API. */
@NullMarked
package dev.highlander.controlplane.apiserver.internal.version;

import org.jspecify.annotations.NullMarked;
