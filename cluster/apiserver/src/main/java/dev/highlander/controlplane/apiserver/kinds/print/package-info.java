/**
 * Server-side printing for {@code kubectl get}: one printer per built-in kind, with Kubernetes' columns and cell
 * formats. The column definitions come from a data file.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.kinds.print;

import org.jspecify.annotations.NullMarked;
