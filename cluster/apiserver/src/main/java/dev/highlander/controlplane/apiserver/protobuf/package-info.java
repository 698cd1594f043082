/**
 * A table-driven decoder for {@code application/vnd.kubernetes.protobuf} request bodies, without generated code.
 *
 * <p>It produces the same tree as the object's JSON would. There is no encoder: responses use JSON.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.protobuf;

import org.jspecify.annotations.NullMarked;
