@NullMarked
package dev.highlander.app.envtest;

import org.jspecify.annotations.NullMarked;
