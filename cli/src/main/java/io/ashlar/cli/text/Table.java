package io.ashlar.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A text table: a heading row, two spaces between columns, no borders. */
public final class Table {
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... headings) {
        rows.add(List.of(headings));
    }

    public Table row(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(String.valueOf(cell));
        }
        rows.add(row);
        return this;
    }

    /** Renders within a width: drops the expendable columns in order, then truncates lines. */
    public String render(int width, List<String> expendable) {
        Table narrow = this;
        for (String heading : expendable) {
            if (narrow.width() > width) {
                narrow = narrow.without(heading);
            }
        }
        return Terminal.cut(narrow.render(), width);
    }

    private int width() {
        return render().lines().mapToInt(String::length).max().orElse(0);
    }

    /** A copy without the columns that have this heading. */
    private Table without(String heading) {
        List<String> headings = rows.getFirst();
        Table less = new Table();
        less.rows.clear();
        for (List<String> row : rows) {
            less.rows.add(
                    IntStream.range(0, row.size())
                            .filter(i -> !headings.get(i).equals(heading))
                            .mapToObj(row::get)
                            .toList());
        }
        return less;
    }

    public String render() {
        int columns = rows.getFirst().size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append(row.get(i)).repeat(" ", widths[i] + 2 - row.get(i).length());
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
