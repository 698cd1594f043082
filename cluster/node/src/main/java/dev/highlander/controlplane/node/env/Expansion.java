package dev.highlander.controlplane.node.env;

import java.util.Map;

/**
 * Expands {@code $(NAME)} references by Kubernetes' rules. {@code $$} escapes a dollar, so {@code $$(NAME)} yields
 * {@code $(NAME)}. Undefined references and other dollars are left unchanged. Pure.
 */
final class Expansion {
    private Expansion() {}

    static String expand(String text, Map<String, String> variables) {
        if (text.indexOf('$') < 0) {
            return text;
        }
        StringBuilder expanded = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            char next = i + 1 < text.length() ? text.charAt(i + 1) : 0;
            int end = c == '$' && next == '(' ? text.indexOf(')', i + 2) : -1;
            if (c == '$' && next == '$') {
                expanded.append('$');
                i++;
            } else if (end > 0) {
                String name = text.substring(i + 2, end);
                expanded.append(variables.getOrDefault(name, "$(" + name + ")"));
                i = end;
            } else {
                expanded.append(c);
            }
        }
        return expanded.toString();
    }
}
