/**
 * The immutable sorted map behind each view: a persistent, path-copying B-tree.
 *
 * <p>An update returns a new tree that shares everything with the old one except the path to the changed leaf. Counting
 * and locating a range take logarithmic time.
 */
@NullMarked
package dev.highlander.controlplane.store.tree;

import org.jspecify.annotations.NullMarked;
