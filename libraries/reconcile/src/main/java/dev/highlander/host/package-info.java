/**
 * How pods and Nodes describe host programs: their command, start, signals, logs and limits. The controller and the
 * embedded cluster both read and write these marks, and know nothing else of each other. It is no API, and may change
 * in any release.
 */
@NullMarked
package dev.highlander.host;

import org.jspecify.annotations.NullMarked;
