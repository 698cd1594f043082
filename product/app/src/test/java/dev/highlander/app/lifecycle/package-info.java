/** Tests of how a process lives and ends. */
@org.jspecify.annotations.NullMarked
package dev.highlander.app.lifecycle;
