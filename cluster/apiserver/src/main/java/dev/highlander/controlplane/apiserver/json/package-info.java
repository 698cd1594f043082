/**
 * JSON reading and writing. Objects stay encoded wherever possible, and become Jackson trees only for steps such as
 * patching and validation.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.json;

import org.jspecify.annotations.NullMarked;
