@NullMarked
package dev.highlander.controlplane.apiserver.selector;

import org.jspecify.annotations.NullMarked;
