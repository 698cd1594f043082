@NullMarked
package dev.highlander.controlplane.node.manifest;

import org.jspecify.annotations.NullMarked;
