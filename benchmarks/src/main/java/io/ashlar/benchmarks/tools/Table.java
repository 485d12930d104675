package io.ashlar.benchmarks.tools;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A Markdown table with aligned columns. */
public final class Table {
    private final int textColumns;
    private final List<List<String>> lines = new ArrayList<>();

    /**
     * @param textColumns how many of the first columns are aligned to the left
     */
    public Table(int textColumns, String... head) {
        this.textColumns = textColumns;
        add(head);
    }

    public void add(String... cells) {
        lines.add(List.of(cells));
    }

    /** Returns the table and an empty line, or nothing if it has no rows. */
    @Override
    public String toString() {
        if (lines.size() == 1) {
            return "";
        }
        int[] widths = new int[lines.getFirst().size()];
        Arrays.setAll(
                widths,
                i -> lines.stream().mapToInt(line -> line.get(i).length()).max().orElseThrow());
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < lines.size(); at++) {
            for (int i = 0; i < widths.length; i++) {
                String cell = lines.get(at).get(i);
                String blanks = " ".repeat(widths[i] - cell.length());
                text.append("| ")
                        .append(i < textColumns ? cell + blanks : blanks + cell)
                        .append(" ");
            }
            text.append("|\n");
            if (at == 0) {
                for (int i = 0; i < widths.length; i++) {
                    String dashes = "-".repeat(widths[i]);
                    text.append(i < textColumns ? "| " + dashes + " " : "|" + dashes + "-:");
                }
                text.append("|\n");
            }
        }
        return text + "\n";
    }
}
