package dev.highlander.app.importer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A user of the machine whose crontab is imported. {@code groups} are the supplementary ones. */
record Account(String name, long uid, long gid, String home, List<Long> groups) {
    /** The accounts by name, from the texts of passwd(5) and group(5). */
    static Map<String, Account> parse(String passwd, String group) {
        Map<String, List<Long>> groups = new HashMap<>();
        for (String[] fields : entries(group, "[^:]+:[^:]*:[0-9]{1,10}:.+")) {
            for (String member : fields[3].split(",", -1)) {
                groups.computeIfAbsent(member, _ -> new ArrayList<>()).add(Long.parseLong(fields[2]));
            }
        }
        Map<String, Account> accounts = new HashMap<>();
        for (String[] fields : entries(passwd, "[^:]+:[^:]*(:[0-9]{1,10}){2}(:[^:]*){3}")) {
            accounts.putIfAbsent(fields[0], new Account(fields[0], Long.parseLong(fields[2]), Long.parseLong(fields[3]),
                    fields[5], groups.getOrDefault(fields[0], List.of())));
        }
        return accounts;
    }

    private static List<String[]> entries(String text, String format) {
        return text.lines().filter(Pattern.compile(format).asMatchPredicate()).map(line -> line.split(":", -1))
                .toList();
    }
}
