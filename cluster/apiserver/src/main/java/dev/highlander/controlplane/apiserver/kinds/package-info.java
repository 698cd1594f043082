/**
 * The descriptions of served resources: names, verbs, schema, strategy, printer and storage.
 *
 * <p>Built-in kinds come from data files, and custom kinds from CRDs. Each request sees one immutable {@link
 * dev.highlander.controlplane.apiserver.kinds.Registry.Snapshot} of them.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.kinds;

import org.jspecify.annotations.NullMarked;
