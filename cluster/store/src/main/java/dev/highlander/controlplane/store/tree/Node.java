package dev.highlander.controlplane.store.tree;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import org.jspecify.annotations.Nullable;

/**
 * An immutable B-tree node.
 *
 * <p>An operation may return a node that is one item too large or too small. Its parent, or the tree for the root,
 * splits or merges it before the result is published.
 */
sealed interface Node permits Leaf, InnerNode {
    /**
     * The most items (entries of a leaf, children of an inner node) that a node holds. Wide nodes make a shallow tree and fast
     * reads, narrow ones cheap copies; 32 references are two cache lines.
     */
    int MAX_WIDTH = 32;

    /** The fewest items of any node but the root; low enough that a merged and split pair is not at either limit. */
    int MIN_WIDTH = 12;

    /** How many entries are below this node. */
    int size();

    /** The number of direct entries or children. */
    int width();

    /** The entry at a key, or null. */
    @Nullable
    Entry get(Key key);

    /** Returns a node with the entry added or replaced. */
    Node with(Entry entry);

    /** Returns a node without the key, or this instance if the key is absent. */
    Node without(Key key);

    /** How many entries lie before a cut. */
    int rank(Cut cut);

    /** The items before a position, as a node of their own. */
    Node left(int position);

    /** The items from a position on, as a node of their own. */
    Node right(int position);

    /** The separator key for a split at the position: earlier keys are less, and later ones greater or equal. */
    Key separator(int position);

    /** This node and its right neighbour in one, which may be too wide. */
    Node concat(Key separator, Node neighbour);
}
