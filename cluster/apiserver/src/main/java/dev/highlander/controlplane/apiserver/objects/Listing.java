package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Revision;
import java.util.List;

/**
 * One page of a list.
 *
 * @param kind the kind of the items
 * @param revision the revision at which the list was read
 * @param items the items in key order
 * @param continueToken the token for the next page; empty on the last page
 * @param remaining the {@code remainingItemCount}, or -1 if unknown
 * @param shard the client's shard selector, or empty
 */
public record Listing(Kind kind, Revision revision, List<Entry> items, String continueToken, long remaining,
        String shard) {}
