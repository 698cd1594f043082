package dev.highlander.cron.internal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.ChildProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Compares with the C library's own tools. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class ZoneFilesTest {
    private static final Path MACHINE = Path.of("/usr/share/zoneinfo");
    private static final ZoneId BOGOTA = ZoneId.of("America/Bogota");
    private static final Instant JULY = Instant.parse("2040-07-01T00:00:00Z");
    private static final Pattern ZDUMP_LINE = Pattern.compile("(\\S+) +(.*) UT = .* gmtoff=(-?[0-9]+)");
    private static final DateTimeFormatter ZDUMP_TIME = DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu",
            Locale.US);

    @TempDir
    Path directory;

    /** Debian's files list the changes up to 2037, so the later years test the rule at their end. */
    @Test
    @Tag("long")
    void everyZoneHasTheChangesThatZdumpPrints() throws Exception {
        List<String> command = new ArrayList<>(List.of("-V", "-c", "2015,2045"));
        Map<String, ZoneRules> zones = new TreeMap<>();
        for (String name : ZoneId.getAvailableZoneIds()) {
            if (Files.exists(MACHINE.resolve(name))) {
                zones.put(name, TzifParser.parse(Files.readAllBytes(MACHINE.resolve(name))));
            }
        }
        assertThat(zones).hasSizeGreaterThan(300);
        command.addAll(zones.keySet());

        List<String> lines = run("zdump", command).lines().toList();

        assertThat(lines).hasSizeGreaterThan(1000);
        for (String line : lines) {
            Matcher fields = ZDUMP_LINE.matcher(line);
            assertThat(fields.matches()).as(line).isTrue();
            Instant time = LocalDateTime.parse(fields.group(2), ZDUMP_TIME).toInstant(ZoneOffset.UTC);
            assertThat(requireNonNull(zones.get(fields.group(1))).getOffset(time).getTotalSeconds()).as(line)
                    .isEqualTo(Integer.parseInt(fields.group(3)));
        }
        // zdump prints nothing for a zone without changes.
        for (var zone : zones.entrySet()) {
            assertThat(run("env", List.of("TZ=" + zone.getKey(), "date", "-d", JULY.toString(), "+%z")).strip())
                    .as(zone.getKey())
                    .isEqualTo(DateTimeFormatter.ofPattern("xx", Locale.ROOT).format(zone.getValue().getOffset(JULY)));
        }
    }

    @Test
    void anUpdatedFileCountsAtOnceAndJavaStandsInForAMissingOrDamagedOne() throws Exception {
        ZoneFiles files = new ZoneFiles(directory);
        assertThat(files.rules(BOGOTA)).isEqualTo(BOGOTA.getRules());

        Path source = Files.writeString(directory.resolve("source"), """
                Rule New 2020 max - Mar 21 -1:00 0:30 D
                Rule New 2020 max - Oct lastSun 25:00 0 S
                Zone America/Bogota -4:00 New N%sT
                """);
        assertThat(run("/usr/sbin/zic", List.of("-b", "slim", "-d", directory.toString(), source.toString())))
                .isEmpty();
        assertThat(files.rules(BOGOTA).getOffset(JULY)).isEqualTo(ZoneOffset.of("-03:30"));
        assertThat(files.rules(BOGOTA).previousTransition(JULY).getDateTimeBefore()).isEqualTo("2040-03-20T23:00");
        assertThat(files.rules(BOGOTA).nextTransition(JULY).getDateTimeBefore()).isEqualTo("2040-10-29T01:00");

        Files.setLastModifiedTime(Files.writeString(directory.resolve("America/Bogota"), "TZif2\n"),
                FileTime.fromMillis(1));
        assertThat(files.rules(BOGOTA)).isEqualTo(BOGOTA.getRules());
    }

    @Test
    void aZoneWithoutAFileGetsOneWarningUnlessItsOffsetIsFixed() {
        List<String> warnings = new ArrayList<>();
        ZoneFiles files = new ZoneFiles(directory, warnings::add);
        for (String name : List.of("Canada/Pacific", "Canada/Pacific", "UTC")) {
            assertThat(files.rules(ZoneId.of(name))).isEqualTo(ZoneId.of(name).getRules());
        }

        assertThat(warnings).singleElement().asString().contains("Canada/Pacific", "tzdata-legacy");
    }

    private static String run(String program, List<String> arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(program).redirectErrorStream(true);
        builder.command().addAll(arguments);
        Process process = ChildProcesses.start(builder);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
