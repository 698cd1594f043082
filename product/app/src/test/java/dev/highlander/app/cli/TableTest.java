package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void aCellCannotReverseItsRowOrControlTheTerminal() {
        Table table = new Table(List.of("VALUE", "AGE"));
        table.row(List.of("a\u202eb\u2067\u001b[2J", "16s"));
        StringWriter out = new StringWriter();
        table.print(new PrintWriter(out));

        assertThat(out.toString()).contains("a\\u202eb\\u2067\\u001b[2J   16s");
    }
}
