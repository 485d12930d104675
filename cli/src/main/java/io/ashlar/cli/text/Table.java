package io.ashlar.cli.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A text table with a row for each item: a heading row, two spaces between columns, no borders. A
 * missing value is shown as a dash.
 */
public final class Table<T> {
    /** An item's value in one column. */
    public interface Cell<T, V> {
        @Nullable V of(T item);
    }

    private final List<T> items;

    /** Each has its heading, and then a cell for each item. */
    private final List<List<String>> columns = new ArrayList<>();

    private Table(Collection<T> items) {
        this.items = List.copyOf(items);
    }

    public static <T> Table<T> of(Collection<T> items) {
        return new Table<>(items);
    }

    public Table<T> column(String heading, Cell<T, Object> cell) {
        List<String> column = new ArrayList<>(List.of(heading));
        items.forEach(item -> column.add(Objects.toString(cell.of(item), "-")));
        columns.add(column);
        return this;
    }

    /** Adds a column of sizes in bytes. */
    public Table<T> size(String heading, Cell<T, Long> bytes) {
        return column(heading, item -> Words.size(bytes.of(item)));
    }

    /** Renders within a width: drops the expendable columns in order, then truncates lines. */
    public String render(int width, List<String> expendable) {
        for (String heading : expendable) {
            if (render().lines().anyMatch(line -> line.length() > width)) {
                columns.removeIf(column -> column.getFirst().equals(heading));
            }
        }
        return Terminal.cut(render(), width);
    }

    /** Returns the text instead, if there are no items. */
    public String renderOr(String empty) {
        return items.isEmpty() ? empty : render();
    }

    /** The table after a blank line; nothing if there are no items. */
    public String asParagraph() {
        return items.isEmpty() ? "" : "\n" + render();
    }

    public String render() {
        var lines = Stream.generate(StringBuilder::new).limit(items.size() + 1L).toList();
        for (List<String> column : columns) {
            int width = column.stream().mapToInt(String::length).max().orElseThrow();
            for (int row = 0; row < column.size(); row++) {
                String cell = column.get(row);
                lines.get(row).append(cell).repeat(" ", width + 2 - cell.length());
            }
        }
        return lines.stream()
                .map(line -> line.toString().stripTrailing() + "\n")
                .collect(Collectors.joining());
    }
}
