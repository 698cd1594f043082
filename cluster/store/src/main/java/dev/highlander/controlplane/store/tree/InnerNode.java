package dev.highlander.controlplane.store.tree;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An inner node of the B-tree. Every key under child {@code i} is less than {@code separators[i]}, and every key under
 * child {@code i + 1} is greater or equal.
 */
final class InnerNode implements Node {
    private final Key[] separators;
    private final Node[] children;
    private final int size;

    /** Does not copy the arrays. They may be shared with other nodes and must not be modified. */
    InnerNode(Key[] separators, Node[] children) {
        this.separators = separators;
        this.children = children;
        int sum = 0;
        for (Node child : children) {
            sum += child.size();
        }
        this.size = sum;
    }

    Node child(int position) {
        return children[position];
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public int width() {
        return children.length;
    }

    @Override
    public @Nullable Entry get(Key key) {
        return children[position(key)].get(key);
    }

    @Override
    public Node with(Entry entry) {
        int position = position(entry.key());
        Node child = children[position].with(entry);
        return child.width() > MAX_WIDTH ? splitAt(position, child) : replaced(position, child);
    }

    @Override
    public Node without(Key key) {
        int position = position(key);
        Node child = children[position].without(key);
        if (child == children[position]) {
            return this;
        }
        InnerNode replaced = replaced(position, child);
        if (child.width() >= MIN_WIDTH) {
            return replaced;
        }
        return position == 0 ? replaced.mergedAt(0) : replaced.mergedAt(position - 1);
    }

    @Override
    public int rank(Cut cut) {
        int low = 0;
        int high = separators.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (cut.follows(separators[middle])) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int before = 0;
        for (int i = 0; i < low; i++) {
            before += children[i].size();
        }
        return before + children[low].rank(cut);
    }

    @Override
    public InnerNode left(int position) {
        return new InnerNode(Arrays.copyOf(separators, position - 1), Arrays.copyOf(children, position));
    }

    @Override
    public InnerNode right(int position) {
        return new InnerNode(
                Arrays.copyOfRange(separators, position, separators.length),
                Arrays.copyOfRange(children, position, children.length));
    }

    @Override
    public Key separator(int position) {
        return separators[position - 1];
    }

    @Override
    public Node concat(Key separator, Node neighbour) {
        InnerNode other = (InnerNode) neighbour;
        Key[] keys = Arrays.copyOf(separators, separators.length + 1 + other.separators.length);
        keys[separators.length] = separator;
        System.arraycopy(other.separators, 0, keys, separators.length + 1, other.separators.length);
        Node[] nodes = Arrays.copyOf(children, children.length + other.children.length);
        System.arraycopy(other.children, 0, nodes, children.length, other.children.length);
        return new InnerNode(keys, nodes);
    }

    /** The index of the child whose range contains the key. */
    private int position(Key key) {
        int low = 0;
        int high = separators.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (separators[middle].compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Copies this node with one child replaced. The separators are shared, as only splits and merges change them. */
    private InnerNode replaced(int position, Node child) {
        Node[] copy = children.clone();
        copy[position] = child;
        return new InnerNode(separators, copy);
    }

    private InnerNode splitAt(int position, Node child) {
        int half = child.width() / 2;
        Key[] keys = Arrays.copyOf(separators, separators.length + 1);
        System.arraycopy(separators, position, keys, position + 1, separators.length - position);
        keys[position] = child.separator(half);
        Node[] nodes = Arrays.copyOf(children, children.length + 1);
        System.arraycopy(children, position + 1, nodes, position + 2, children.length - position - 1);
        nodes[position] = child.left(half);
        nodes[position + 1] = child.right(half);
        return new InnerNode(keys, nodes);
    }

    /** Merges a child with its right neighbour, and splits the two evenly if they are too wide for one. */
    private InnerNode mergedAt(int position) {
        Node merged = children[position].concat(separators[position], children[position + 1]);
        Key[] keys = Arrays.copyOf(separators, separators.length - 1);
        System.arraycopy(separators, position + 1, keys, position, keys.length - position);
        Node[] nodes = Arrays.copyOf(children, children.length - 1);
        System.arraycopy(children, position + 2, nodes, position + 1, nodes.length - position - 1);
        nodes[position] = merged;
        InnerNode joined = new InnerNode(keys, nodes);
        return merged.width() > MAX_WIDTH ? joined.splitAt(position, merged) : joined;
    }
}
