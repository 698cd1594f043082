/** Tests of start-up, signals and shutdown. */
@org.jspecify.annotations.NullMarked
package dev.highlander.app.lifecycle;
