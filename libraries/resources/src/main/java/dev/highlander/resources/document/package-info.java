/**
 * Parses YAML files and custom resources' JSON into {@link dev.highlander.resources.document.Value} trees that keep
 * each value's {@link dev.highlander.resources.document.Location}.
 *
 * <p>Errors are reported as {@link dev.highlander.resources.document.Problem}s. That includes hostile input such as
 * alias bombs, deep nesting and huge files, which never exhausts the stack or the heap.
 */
@NullMarked
package dev.highlander.resources.document;

import org.jspecify.annotations.NullMarked;
