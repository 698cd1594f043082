package dev.highlander.controlplane.apiserver.kinds;

/**
 * A column of the table that {@code kubectl get} prints.
 *
 * @param name the heading
 * @param type the cell type: {@code string}, {@code integer}, {@code number}, {@code boolean} or {@code date}
 * @param format the format, for example {@code name}; may be empty
 * @param description its description; may be empty
 * @param priority 0 to show it always, or higher for {@code -o wide} only
 */
public record Column(String name, String type, String format, String description, int priority) {}
