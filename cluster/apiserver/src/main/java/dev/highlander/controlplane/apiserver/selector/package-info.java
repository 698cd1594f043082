/**
 * Parses and evaluates label, field and shard selectors. They match against an object's indexed labels and fields, so
 * the object need not be parsed.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.selector;

import org.jspecify.annotations.NullMarked;
