package dev.highlander.e2e.generated;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The data of a program that loads a copy of its store once, and saves the whole copy before it acknowledges a write. A copy that is out of date
 * thus erases what others have written since. The containers only append {@code load COPY} and {@code write COPY NUMBER}, which a SIGKILL cannot
 * tear, and this class replays those lines.
 */
record Journal(List<String> lines) {
    /** The acknowledged writes that the store does not have at the end. */
    List<Integer> lost(List<Integer> acknowledged) {
        BitSet store = new BitSet();
        Map<String, BitSet> copies = new HashMap<>();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("load")) {
                copies.put(words[1], (BitSet) store.clone());
            } else {
                store = copies.computeIfAbsent(words[1], _ -> new BitSet());
                store.set(Integer.parseInt(words[2]));
            }
        }
        BitSet saved = store;
        return acknowledged.stream().filter(number -> !saved.get(number)).toList();
    }
}
